//! What the gradebook knows about one exercise.

mod platform;

use std::collections::{BTreeMap, HashMap};

use course::Exercise;
use gradebook::rules::Scale;
use gradebook::{
    Attempt, Closing, Correction, Details, Enrolment, Gradebook, Pending, Stray, Student,
    StudentKey, Ungraded,
};
use jiff::Timestamp;
use verdict::score::Outcome;

use self::platform::OnPlatform;
pub(crate) use self::platform::Penalty;
use crate::assessments::{Assessed, Assessments};
use crate::error::ClassError;
use crate::setup::Setup;
use crate::verdicts::{current_verdict, rescored};

/// The submissions for one exercise, and everything else that decides their points.
pub(crate) struct Graded<'a> {
    pub(crate) exercise: Exercise,
    pub(crate) scale: Scale,
    pub(crate) attempts: BTreeMap<StudentKey, Vec<Attempt>>,
    pub(crate) corrections: BTreeMap<StudentKey, Correction>,
    pub(crate) assessed: Assessed<'a>,
    pub(crate) ungraded: BTreeMap<StudentKey, Vec<Pending>>,
    /// The pushes that do not count, each as the attempt that it would be, and with its description.
    pub(crate) uncounted: BTreeMap<StudentKey, Vec<(Attempt, String)>>,
    pub(crate) strays: Vec<Stray>,
    pub(crate) enrolments: BTreeMap<StudentKey, Enrolment>,
    pub(crate) closings: BTreeMap<StudentKey, Closing>,
    pub(crate) platform: OnPlatform,
    /// Why all results are out of date, if they are.
    pub(crate) outdated_because: Option<&'static str>,
    /// Whether the rules now select other work than the last run has read.
    pub(crate) has_other_selection: bool,
    /// Whether some attempts belong to students who are known only by a folder or a number.
    has_nameless: bool,
    /// The tests with which the exercise was last graded.
    latest_tests: Option<String>,
    /// The students who have an extension, by the name of their group.
    extended_by_group: HashMap<String, Vec<StudentKey>>,
}

impl<'a> Graded<'a> {
    pub(crate) fn read(
        gradebook: &Gradebook,
        setup: &Setup,
        name: &str,
        students: &'a [Student],
        assessments: &'a Assessments,
        details: Details,
    ) -> Result<Self, ClassError> {
        let exercise = setup.course().exercise(name)?;
        let attempts = gradebook.attempts(&exercise, details, |it| rescored(&exercise, it))?;

        let mut ungraded = gradebook.ungraded(name)?;
        let uncounted = take_uncounted(&mut ungraded, &exercise, gradebook)?;
        for (student, reason) in gradebook.with_other_version(name, exercise.version())? {
            let pending = Pending::new(reason, reason.outcome());
            ungraded.entry(student).or_default().push(pending);
        }

        let enrolments = gradebook.enrolments(name)?;
        let mut extended_by_group: HashMap<_, Vec<_>> = HashMap::new();
        for (&key, enrolment) in &enrolments {
            if let Some(group) = &enrolment.group
                && enrolment.extended_until.is_some()
            {
                let extended = extended_by_group.entry(group.clone()).or_default();
                extended.push(key);
            }
        }

        let mut scale = setup.rules().scale(name);
        if !setup.rules().has_maximum(name) {
            scale.maximum = gradebook.platform_maximum(name)?.unwrap_or(scale.maximum);
        }

        // An attempt at the other version is a doubt of its own.
        let wanted = setup.graded_with(name)?;
        let used = gradebook.graded_with()?.remove(name);
        let selections = used.as_ref().and_then(|it| it.selection.as_ref());
        let has_other_selection =
            selections
                .zip(wanted.selection.as_ref())
                .is_some_and(|(then, now)| {
                    attempts
                        .values()
                        .flatten()
                        .any(|it| then.differs_on(now, &it.verdict.submission, it.commit.is_some()))
                });
        let outdated_because = match used {
            _ if attempts.is_empty() => None,
            None => Some("an early release graded it, and did not record all that a mark needs"),
            Some(used) if used.files != wanted.files => Some("your spec or overlay has changed"),
            Some(used) if used.seed != wanted.seed => Some("the seed has changed"),
            Some(_) => None,
        };

        Ok(Self {
            corrections: gradebook.corrections(name)?,
            assessed: assessments.of(name, students, gradebook)?,
            strays: gradebook.strays(name)?,
            closings: gradebook.closings(name)?,
            platform: OnPlatform::read(gradebook, name)?,
            has_other_selection,
            has_nameless: students
                .iter()
                .any(|student| !student.is_named() && attempts.contains_key(&student.key)),
            latest_tests: gradebook.latest_tests(name)?,
            exercise,
            scale,
            attempts,
            ungraded,
            uncounted,
            enrolments,
            outdated_because,
            extended_by_group,
        })
    }

    /// Returns the exercise's package.
    pub(crate) fn name(&self) -> &str {
        &self.exercise.name
    }

    /// Returns whether any run or correction of this exercise has concerned the student.
    pub(crate) fn knows(&self, student: StudentKey) -> bool {
        self.enrolments.contains_key(&student)
            || self.attempts.contains_key(&student)
            || self.corrections.contains_key(&student)
            || self.ungraded.contains_key(&student)
    }

    /// Returns whether a student who is unknown to this exercise may be in it as another person,
    /// because one of the two has only a folder or a number.
    pub(crate) fn may_hide(&self, student: &Student) -> bool {
        !self.knows(student.key) && (self.has_nameless || !student.is_named())
    }

    /// Returns whether other tests, or another contract, policy or limit, have been used since an
    /// attempt was graded. None of them matters to a submission without code.
    pub(crate) fn is_outdated(&self, attempt: &Attempt) -> bool {
        let Some(latest) = self.latest_tests.as_deref() else {
            return false;
        };
        // An attempt may have only the first line, which identifies the tests themselves.
        let current = [Some(latest), latest.lines().next()];
        attempt.verdict.outcome != Outcome::Unusable && !current.contains(&attempt.tests.as_deref())
    }

    /// Returns the student's latest extension on the platform. Any member of a team can submit for
    /// the whole team, so a student who does not work alone also has those of the other members.
    pub(crate) fn extended_until(&self, student: StudentKey) -> Option<Timestamp> {
        let own = self.enrolments.get(&student)?;
        let attempts = self.attempts.get(&student);
        let is_alone = attempts.is_some_and(|all| all.iter().all(|it| it.group.is_none()));
        let extended = match &own.group {
            Some(group) if !is_alone => self.extended_by_group.get(group),
            _ => None,
        };
        let others = extended.into_iter().flatten();
        let teammates = others
            .map(|key| &self.enrolments[key])
            .filter(|other| own.may_share_team(other));
        let times = teammates.chain([own]).filter_map(|it| it.extended_until);
        times.max()
    }
}

/// Moves the pushes that do not count out of `ungraded`. One whose result is gone stays, as a push that
/// has not been graded.
fn take_uncounted(
    ungraded: &mut BTreeMap<StudentKey, Vec<Pending>>,
    exercise: &Exercise,
    gradebook: &Gradebook,
) -> Result<BTreeMap<StudentKey, Vec<(Attempt, String)>>, ClassError> {
    let mut uncounted: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (&student, all) in ungraded {
        let pushes: Vec<Pending> = all
            .extract_if(.., |it| it.reason == Ungraded::UncountedPush)
            .collect();
        for mut push in pushes {
            let Some(verdict) =
                gradebook.result(push.fingerprint.as_deref().unwrap_or_default())?
            else {
                push.reason = Ungraded::UnreadPush;
                all.push(push);
                continue;
            };
            let mut verdict = current_verdict(exercise, &verdict);
            verdict.drop_details();
            let attempt = Attempt {
                content: push.content.unwrap_or_default(),
                ..Attempt::supposed(student, exercise, verdict, push.submitted_at)
            };
            uncounted
                .entry(student)
                .or_default()
                .push((attempt, push.detail));
        }
    }
    Ok(uncounted)
}
