//! Tests the latest push to one repository, for a git server's hook.

use std::sync::{Mutex, PoisonError};

use course::Exercise;
use gradebook::{Contradiction, Delivery, Details, Gradebook, HandedIn, StudentKey};
use platforms::download::push_log::key;
use platforms::download::{HandIn, Work};
use platforms::person::Person;
use platforms::roster::Roster;
use verdict::grade;

use super::omitted::attribute_with_known;
use super::{examine, withdraw_pushes};
use crate::assessments::Assessments;
use crate::error::ClassError;
use crate::in_flight::InFlight;
use crate::intake::Intake;
use crate::order::Order;
use crate::results::Results;
use crate::sandbox::{Refused, Sandbox};
use crate::setup::Setup;
use crate::worker::{Context, Examined};

/// The last push to a branch of a repository, and what the class's next run will make of it.
#[derive(Debug)]
pub enum TestedPush {
    /// The repository belongs to no exercise, or the instructor has left it out.
    NotGraded,
    /// The repository matches no student.
    Unidentified,
    /// The push was tested.
    Tested(Box<Tested>),
}

/// A push that was tested.
#[derive(Debug)]
pub struct Tested {
    pub(crate) push: Work,
    /// The exercises for which the repository is graded.
    pub(crate) exercises: Vec<Exercise>,
    /// The attempts of all its pushes, earliest first.
    pub(crate) attempts: Vec<HandedIn>,
    /// What kept the commit from being graded.
    pub(crate) problems: Vec<String>,
    pub(crate) owners: Vec<StudentKey>,
    /// The class's results, with these attempts.
    pub(crate) results: Results,
}

/// One download's submission of the students who have pushed.
struct Own<'a> {
    order: &'a Order<'a>,
    exercises: Vec<Exercise>,
    upload: HandIn,
    examined: Examined,
}

/// Tests the last push to a `branch` of a `repository`. Its students' repositories in the other
/// `downloads` are tested too, because those may have used late days.
///
/// The results are cached for the class's run, but no attempt is recorded.
pub fn test_push(
    sandbox: &dyn Sandbox,
    downloads: Vec<(&Order<'_>, Intake)>,
    setup: &Setup,
    assessments: &Assessments,
    gradebook: &Mutex<Gradebook>,
    (repository, branch): (&str, &str),
) -> Result<Result<TestedPush, Refused>, ClassError> {
    let lock = || gradebook.lock().unwrap_or_else(PoisonError::into_inner);
    let is_pushed = |upload: &HandIn| key(&upload.label) == key(repository);
    let mut is_unclear = false;
    let mut all = Vec::new();
    for (order, Intake { roster, download }) in downloads {
        let exercises = order.as_class().named_exercises()?;
        // Without a roster, the gradebook may still know whose the repository is.
        let known = attribute_with_known(
            &download,
            Some(roster.as_ref().unwrap_or(&Roster::default())),
            &exercises,
            &lock(),
        )?;
        let found = match roster {
            None if !known.hand_ins.iter().any(is_pushed) => {
                attribute_with_known(&download, None, &exercises, &lock())?
            }
            _ => known,
        };
        is_unclear |= found.unclear.iter().any(|it| is_pushed(&it.hand_in));
        all.extend(found.hand_ins.into_iter().map(|upload| (order, upload)));
    }
    let pushed = all.iter().filter(|(_, upload)| is_pushed(upload));
    let members: Vec<Person> = pushed.flat_map(|(_, it)| it.members.clone()).collect();
    if members.is_empty() {
        return Ok(Ok(if is_unclear {
            TestedPush::Unidentified
        } else {
            TestedPush::NotGraded
        }));
    }

    let scratch = verdict::private::temp_dir().map_err(ClassError::Scratch)?;
    let is_member = |person: &Person| {
        members
            .iter()
            .any(|it| it.ids.iter().any(|id| person.ids.contains(id)))
    };
    let mut own = Vec::new();
    for (order, upload) in all {
        if upload.history.is_none() || !upload.members.iter().any(is_member) {
            continue;
        }
        let exercises = order.as_class().named_exercises()?;
        let context = Context {
            order,
            sandbox,
            exercises: &exercises,
            gradebook,
            in_flight: InFlight::default(),
            provenance: grade::provenance(order.course),
            scratch: scratch.path(),
            has_zone: true,
            tests_uncounted: false,
        };
        let examined = examine(&context, std::slice::from_ref(&upload), &drop)?.remove(0);
        if !examined.refused.is_empty() {
            return Ok(Err(Refused {
                exercises: examined.refused,
            }));
        }
        let fault = examined
            .verdicts
            .iter()
            .find(|it| it.verdict.outcome.is_our_fault());
        let messages = fault.map(|it| {
            it.verdict
                .findings
                .iter()
                .map(|it| &*it.message)
                .collect::<Vec<_>>()
                .join("; ")
        });
        if let Some(fault) = messages.or(examined.fault.clone()) {
            return Err(ClassError::PushNotTested(fault));
        }
        own.push(Own {
            order,
            exercises,
            upload,
            examined,
        });
    }

    let (owners, results) = lock().try_out(|gradebook| -> Result<_, ClassError> {
        gradebook.read_times_in(&setup.rules().zone())?;
        let mut owners = Vec::new();
        for Own {
            order,
            exercises,
            upload,
            examined,
        } in &own
        {
            withdraw_pushes(
                order,
                exercises,
                [(upload, &examined.pushes)].into_iter(),
                gradebook,
            )?;
            let delivery = Delivery {
                members: &upload.members,
                handed_in: &examined.verdicts,
            };
            let entered = gradebook.enter(&[delivery], None, Contradiction::Ask)?;
            if is_pushed(upload) {
                owners = entered.owners.concat();
            }
        }
        Ok((
            owners,
            Results::calculate(gradebook, setup, assessments, Details::Points)?,
        ))
    })??;

    own.retain(|it| is_pushed(&it.upload));
    let unknown = || ClassError::NoPush(repository.to_owned());
    let first = own.first().ok_or_else(unknown)?;
    let mut work = first.examined.pushes.work.iter();
    let push = work.rfind(|it| it.went_to(branch));
    let mut tested = Tested {
        push: push.ok_or_else(unknown)?.clone(),
        exercises: Vec::new(),
        attempts: Vec::new(),
        problems: Vec::new(),
        owners,
        results,
    };
    for Own {
        exercises,
        examined,
        ..
    } in own
    {
        tested.exercises.extend(exercises);
        tested.attempts.extend(examined.verdicts);
        let unread = examined.pushes.unread.into_iter();
        let unread = unread.filter(|(commit, _)| *commit == tested.push.commit);
        tested
            .problems
            .extend(unread.map(|(_, problem)| problem).chain(examined.questions));
    }
    Ok(Ok(TestedPush::Tested(Box::new(tested))))
}
