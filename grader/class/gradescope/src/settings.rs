//! What an instructor chooses for an assignment.

use verdict::report::gradescope::Presentation;

/// What an instructor chooses for an assignment.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Settings {
    /// The maximum score, and when students see their results.
    pub presentation: Presentation,
    /// The assignment's timeout on Gradescope. The autograder stops shortly before it, so that it
    /// can say why.
    pub timeout_minutes: u16,
}

impl Default for Settings {
    /// Gradescope's defaults, and 100 points.
    fn default() -> Self {
        Self {
            presentation: Presentation::default(),
            timeout_minutes: 10,
        }
    }
}
