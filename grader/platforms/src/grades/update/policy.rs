//! The scores that Canvas enters by itself.
//!
//! Its missing policy gives all students without a submission the same score, which stays when they hand in later. Its late
//! policy lowers each score that is entered for a late submission. The export shows only the result, so both look like the
//! instructor's grades.

use super::record::Remark;
use super::shown::Shown;

/// Whether a hand-in was late, and whether its grade already says so.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Timing {
    /// The platform does not call it late, or there is no hand-in.
    #[default]
    NotLate,
    /// It is late, and the grade has no deduction for that.
    Late,
    /// It is late, and the class's rules have deducted points.
    Penalized,
}

/// The score for missing work, if the rows of the students without a grade show one: most of them have it.
pub(super) fn missing_score(ungraded: &[&Shown]) -> Option<f64> {
    let mut scores: Vec<f64> = ungraded.iter().filter_map(|shown| shown.points()).collect();
    scores.sort_by(f64::total_cmp);
    let mut runs = scores.chunk_by(|one, next| one == next);
    let most = runs.find(|same| same.len() * 2 > ungraded.len())?;
    // A single score above 0 is more likely for work that came by email.
    (most[0] == 0.0 || most.len() > 1).then_some(most[0])
}

/// The remark for a row that a policy may have changed, or will change; `remark` is what it would get otherwise.
pub(super) fn remark(
    remark: Option<Remark>,
    shown: &Shown,
    wanted: Option<f64>,
    timing: Timing,
) -> Option<Remark> {
    let is_lower = shown.points().is_some() && shown.points() < wanted;
    let is_kept_lower = remark == Some(Remark::ForeignGrade) && is_lower;
    match timing {
        _ if is_kept_lower && shown.points() == Some(0.0) => Some(Remark::DoubtfulZero),
        Timing::Penalized if is_kept_lower => Some(Remark::PenalizedTwice),
        Timing::Late if is_kept_lower => Some(Remark::Lowered),
        _ => remark,
    }
}
