//! Recognises the work of Canvas's late policy, which lowers each score that is entered for a late
//! submission. The export shows only the result, so that looks like a grade of the instructor's.

use super::record::{Change, Plan, Remark};
use super::shown::Shown;

/// Whether a submission was late, and whether its grade already includes a penalty.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Timing {
    /// The platform does not call it late, or there is no submission.
    #[default]
    NotLate,
    /// It is late, and the grade has no deduction for that.
    Late,
    /// It is late, and the class's rules have deducted points.
    Penalized,
}

/// Returns the remarks for a row, allowing for what the policy may have done to it or will do.
pub(super) fn remarks(
    plan: &Plan,
    shown: &Shown,
    wanted: Option<f64>,
    timing: Timing,
) -> Vec<Remark> {
    // A 0 says nothing about lateness, because Canvas also gives it for missing work.
    let is_lower = shown.points() > Some(0.0) && shown.points() < wanted;
    let is_kept_lower = plan.remark == Some(Remark::ForeignGrade) && is_lower;
    let remark = match timing {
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
