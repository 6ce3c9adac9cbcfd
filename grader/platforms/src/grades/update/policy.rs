//! Recognises the scores that Canvas enters automatically.
//!
//! Its missing policy gives all students without a submission the same score, which stays when they
//! hand in later. Its late policy lowers each score that is entered for a late submission. The
//! export shows only the result, so both look like the instructor's grades.

use super::record::{Change, Plan, Remark};
use super::shown::Shown;

/// Whether a submission was late, and whether its grade already includes a penalty.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Timing {
    /// The platform does not call it late, or there is no submission.
    #[default]
    NotLate,
    /// It is late, and the grade has no deduction for that.
    Late,
    /// It is late, and the class's rules have deducted points.
    Penalized,
}

/// Infers the score for missing work, which is the score that most ungraded students share.
pub(super) fn missing_score(ungraded: &[&Shown]) -> Option<f64> {
    let mut scores: Vec<f64> = ungraded.iter().filter_map(|shown| shown.points()).collect();
    scores.sort_by(f64::total_cmp);
    let mut runs = scores.chunk_by(|one, next| one == next);
    let most = runs.find(|same| same.len() * 2 > ungraded.len())?;
    // If only one student has a positive score, they probably submitted by email.
    (most[0] == 0.0 || most.len() > 1).then_some(most[0])
}

/// Returns the remarks for a row, allowing for what a policy may have done to it or will do.
pub(super) fn remarks(
    plan: &Plan,
    shown: &Shown,
    wanted: Option<f64>,
    timing: Timing,
) -> Vec<Remark> {
    let is_lower = shown.points().is_some() && shown.points() < wanted;
    let is_kept_lower = plan.remark == Some(Remark::ForeignGrade) && is_lower;
    let remark = match timing {
        _ if is_kept_lower && shown.points() == Some(0.0) => Some(Remark::DoubtfulZero),
        Timing::Penalized if is_kept_lower => Some(Remark::PenalizedTwice),
        Timing::Late if is_kept_lower => Some(Remark::Lowered),
        _ => plan.remark,
    };

    let mut remarks: Vec<_> = remark.into_iter().collect();
    if timing == Timing::Penalized && plan.grade == Change::Write {
        remarks.push(Remark::MayBePenalizedTwice);
    }
    remarks
}
