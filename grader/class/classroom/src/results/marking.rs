//! Decides which of a student's work the markers have to read.

use gradebook::Attempt;
use gradebook::standing::{calculate, can_earn_points};

use super::case::{Case, Finding};
use crate::assessments::cells::Owner;
use crate::assessments::marks::{Marking, submission_of};
use crate::doubt::Kind;
use crate::people::IDS;

impl Case<'_> {
    /// Returns the attempt that counts, if marks can still matter. A correction replaces them, unless
    /// the attempt came later.
    fn depends_on_marks(&self) -> Option<&Attempt> {
        let counts = &self.standing()?.attempt;
        let is_corrected = self
            .correction
            .is_some_and(|it| counts.number <= it.last_attempt);
        let mut attempts = self.attempts.iter();
        let can_earn =
            !counts.marks.is_empty() && attempts.any(|it| can_earn_points(it, &self.conditions));
        (can_earn && !is_corrected).then_some(counts)
    }

    /// Returns the attempt to mark next. If a student's only documents came late, they are read first,
    /// so that their marks are not given to the punctual attempt, which lacks them.
    fn to_mark(&self) -> Option<Attempt> {
        let counts = self.depends_on_marks().filter(|it| !it.is_marked())?;
        let is_untouched = |attempt: &Attempt| attempt.marks.iter().all(|it| it.points.is_none());
        if counts.documents().is_empty() && is_untouched(counts) {
            let mut later = self.attempts.clone();
            later.retain(|it| {
                it.handed_in_at > counts.handed_in_at
                    && !it.documents().is_empty()
                    && can_earn_points(it, &self.conditions)
            });
            if !later.iter().any(Attempt::is_marked)
                && let Some(standing) = calculate(&later, &self.conditions).standing
            {
                return Some(standing.attempt);
            }
        }
        Some(counts.clone())
    }

    /// Detects marks by hand that are missing, or on which the tables disagree.
    pub(super) fn unmarked(&self) -> Option<Finding> {
        let marks = self.graded.assessed.marks.as_ref()?;
        self.depends_on_marks()?;
        let disagreement = self.attempts.iter().find_map(|it| marks.disagreement(it));
        let detail = disagreement.or_else(|| Some(marks.missing(&self.to_mark()?, &self.attempts)));
        Some((Kind::NotMarked, detail?))
    }

    pub(super) fn marking(&self) -> Marking {
        let mut marking = Marking::default();
        let (Some(marks), Some(standing)) = (&self.graded.assessed.marks, self.standing()) else {
            return marking;
        };
        let to_mark = self.to_mark();
        let has_id = IDS
            .iter()
            .any(|(_, kind)| self.student.person.id(*kind).is_some());
        for attempt in &self.attempts {
            let is_next = to_mark
                .as_ref()
                .is_some_and(|it| it.content == attempt.content);
            let mut rows = Vec::new();
            if is_next
                || attempt.content == standing.attempt.content
                || marks.disagreement(attempt).is_some()
            {
                let owner = match attempt.group {
                    None if has_id => Owner::Student(attempt.student),
                    _ => Owner::Authors(submission_of(attempt).to_owned()),
                };
                rows = marks.new_rows(attempt, owner, is_next);
            }
            let may_be_replaced =
                attempt.commit.is_none() && attempt.is_current && !attempt.is_marked();
            if is_next || !rows.is_empty() || may_be_replaced {
                marking.work.push(attempt.clone());
            }
            marking.new_rows.extend(rows);
        }
        marking
    }
}
