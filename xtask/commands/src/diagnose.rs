//! Adds known mistakes to verdicts.

use course::Course;
use mutation::diagnosis::Diagnoser;
use source::deep_stack::on_a_deep_stack;
use verdict::grade::Options;
use verdict::score::Verdict;

/// Adds known mistakes to the `verdicts`. On any error, it prints a note and leaves them unchanged.
pub(crate) fn add_to(verdicts: &mut [Verdict], course: &Course, options: &Options) {
    let mut verdicts: Vec<&mut Verdict> = verdicts.iter_mut().collect();
    verdicts.retain(|verdict| verdict.is_diagnosable_in(course));
    if verdicts.is_empty() {
        return;
    }
    let compared = on_a_deep_stack(|| {
        let mut diagnoser = Diagnoser::new(course, options.clone());
        for verdict in verdicts {
            let mistakes = diagnoser.diagnose(verdict);
            verdict.add_known_mistakes(mistakes);
        }
    });
    if let Err(error) = compared {
        anstream::eprintln!(
            "note: the comparison with known mistakes was skipped: {error}. This does not affect \
             any grade"
        );
    }
}
