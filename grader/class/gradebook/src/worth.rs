//! What decides an attempt's worth besides its tests: the cap, and the marks by hand.

use formats::spec::Spec;
use verdict::score::{self, Outcome, Points, Verdict};

/// The limit on the points of an attempt that fails a test of an essential rule.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Cap {
    /// The most points that the attempt can get.
    pub at_most: Points,
    /// What the tests would give without the cap, out of 100.
    pub uncapped: Points,
}

impl Cap {
    /// Returns the cap on a `verdict` that still has its criteria. Unlike the verdict's points,
    /// this also shows a cap that the tests alone do not reach.
    pub fn of(spec: &Spec, verdict: &Verdict) -> Option<Self> {
        let points = verdict.points?;
        let uncapped = match verdict.outcome {
            Outcome::Graded => score::total_with(&verdict.criteria, verdict.student_tests),
            _ => points,
        };
        if points < uncapped {
            return Some(Self {
                at_most: points,
                uncapped,
            });
        }

        let essential = || spec.essential_rules.iter().flat_map(|rule| &rule.tests);
        let mut tests = verdict.graded_criteria().flat_map(|row| &row.tests);
        let is_capped = tests.any(|test| !test.passed() && essential().any(|it| *it == test.name));
        is_capped.then(|| Self {
            // A verdict from earlier tests may be above the cap, and keeps its points.
            at_most: Points::whole(spec.max_points_with_broken_rule()).max(points),
            uncapped: points,
        })
    }
}

/// A criterion that is marked by hand.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HandCriterion {
    /// The name that markers and students see.
    pub name: String,
    /// How many of the exercise's 100 points it is worth.
    pub points: u32,
}

/// What the markers have entered for one criterion.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HandMark {
    /// The criterion.
    pub criterion: HandCriterion,
    /// The points, or `None` until they have been entered.
    pub points: Option<Points>,
    /// The comment for the student, which may be empty.
    pub comment: String,
}

impl HandMark {
    /// Returns a mark with all of the `criterion`'s points.
    pub fn full(criterion: &HandCriterion) -> Self {
        Self {
            criterion: criterion.clone(),
            points: Some(Points::whole(criterion.points)),
            comment: String::new(),
        }
    }
}
