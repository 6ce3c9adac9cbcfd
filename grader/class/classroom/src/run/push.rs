//! Grades the latest push to one repository, for a git server's hook.

use std::sync::{Mutex, PoisonError};

use gradebook::{Gradebook, short_commit};
use verdict::grade;
use verdict::score::Verdict;

use super::examine;
use crate::error::ClassError;
use crate::in_flight::InFlight;
use crate::intake::Intake;
use crate::order::Order;
use crate::sandbox::{Refused, Sandbox};
use crate::verdicts::current_verdict;
use crate::worker::Context;

/// The result of one push.
#[derive(Debug, Default)]
pub struct GradedPush {
    /// The abbreviated id of the commit.
    pub commit: String,
    /// The verdict of each exercise whose code the push has changed, with the class's weights.
    pub verdicts: Vec<Verdict>,
    /// What kept the commit from being graded.
    pub problems: Vec<String>,
}

/// Grades the last push to the graded branch of the `repository`, which is named as its folder is.
///
/// The results are cached for the class's run, but no attempt is recorded.
pub fn grade_push(
    sandbox: &dyn Sandbox,
    order: &Order<'_>,
    intake: &Intake,
    gradebook: &Mutex<Gradebook>,
    repository: &str,
) -> Result<Result<GradedPush, Refused>, ClassError> {
    let unknown = || ClassError::NoPush(repository.to_owned());
    let mut uploads = intake.download.hand_ins.iter();
    let upload = uploads
        .find(|it| it.label == repository)
        .ok_or_else(unknown)?;
    let last = upload.history.as_ref().and_then(|it| it.graded().last());
    let (commit, time) = last.ok_or_else(unknown)?;

    let exercises = order.as_class().named_exercises()?;
    let scratch = verdict::private::temp_dir().map_err(ClassError::Scratch)?;
    let context = Context {
        order,
        sandbox,
        exercises: &exercises,
        gradebook,
        in_flight: InFlight::default(),
        provenance: grade::provenance(order.course),
        scratch: scratch.path(),
        has_zone: true,
    };
    let examined = examine(&context, std::slice::from_ref(upload), &drop)?.remove(0);
    if !examined.refused.is_empty() {
        let exercises = examined.refused;
        return Ok(Err(Refused { exercises }));
    }

    let gaps = examined
        .gaps
        .into_iter()
        .filter(|it| it.since == Some(time));
    let mut graded = GradedPush {
        commit: short_commit(commit).to_owned(),
        verdicts: Vec::new(),
        problems: gaps.map(|gap| gap.text).chain(examined.questions).collect(),
    };
    let gradebook = gradebook.lock().unwrap_or_else(PoisonError::into_inner);
    for attempt in examined.verdicts {
        let is_last = attempt.handed_in_at == Some(time)
            && attempt.push.is_some_and(|push| push.commit == commit);
        let exercise = exercises.iter().find(|it| it.name == attempt.exercise);
        let (true, Some(exercise)) = (is_last, exercise) else {
            continue;
        };
        // Another student may have submitted the same code first, so the names are replaced.
        let verdict = match gradebook.result(&attempt.fingerprint)? {
            Some(cached) => {
                let own = Verdict {
                    submission: attempt.verdict.submission,
                    folder: attempt.verdict.folder,
                    ignored: attempt.verdict.ignored,
                    ..cached
                };
                current_verdict(exercise, &own)
            }
            None => attempt.verdict,
        };
        graded.verdicts.push(verdict);
    }
    Ok(Ok(graded))
}
