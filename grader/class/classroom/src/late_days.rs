//! Spends one student's free late days so that no submission lowers their mark.
//!
//! Late days go to the exercises in the order of their deadlines. An early submission can therefore
//! use up days that a later exercise needs more, and the student would have been better off without
//! it. [`best`] finds those cases.

use std::cmp::Reverse;

use gradebook::rules::{Conditions, Counting};
use gradebook::scheme::{Exact, Mark, Weighting};
use gradebook::standing::standing;
use gradebook::{Attempt, Correction, Standing};
use verdict::score::Points;

/// Everything that one student has submitted for one exercise.
#[derive(Clone)]
pub(crate) struct Work<'a> {
    pub(crate) exercise: &'a str,
    pub(crate) attempts: Vec<Attempt>,
    /// The student's deadline, with all late days of the term.
    pub(crate) conditions: Conditions,
    pub(crate) correction: Option<&'a Correction>,
}

/// Which attempts at an exercise are considered, and whether they get late days.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Choice {
    /// All attempts are considered and get the remaining late days. This is how the exercise itself
    /// is graded.
    All,
    /// All attempts are considered, with the full late penalty. Only bonus work has this choice.
    WithoutLateDays,
    /// Only the attempt at this index is considered.
    Only(usize),
    /// The exercise counts as if the student had not submitted it.
    Nothing,
}

/// How the [`Work`] on one exercise counts under a [`Choice`].
#[derive(Clone)]
pub(crate) struct Counted {
    pub(crate) choice: Choice,
    /// The student's deadline, with the late days that earlier exercises have left.
    pub(crate) conditions: Conditions,
    pub(crate) standing: Option<Standing>,
    pub(crate) points: Points,
}

impl Counted {
    pub(crate) fn late_days(&self) -> u32 {
        self.standing
            .as_ref()
            .map_or(0, |standing| standing.late_days)
    }
}

impl Work<'_> {
    /// Applies `choice` after earlier exercises have `used` this many late days.
    fn count(&self, choice: Choice, used: u32) -> Counted {
        let mut conditions = self.conditions.clone();
        conditions.late_days = match choice {
            Choice::WithoutLateDays => 0,
            _ => conditions.late_days.saturating_sub(used),
        };
        let attempts = match choice {
            Choice::All | Choice::WithoutLateDays => &self.attempts[..],
            Choice::Only(index) => &self.attempts[index..=index],
            Choice::Nothing => &[],
        };
        // Corrected points belong to the exercise as it was graded, with its late days. Under any
        // other choice, a correction can only lower the points.
        let correction = if choice == Choice::All {
            self.correction
        } else {
            None
        };
        let standing = standing(attempts, &conditions, correction);
        let earned = standing
            .as_ref()
            .map_or(Points::ZERO, |standing| standing.points);
        let points = match self.correction {
            Some(correction) if choice == Choice::All => correction.points,
            Some(correction) => correction.points.min(earned),
            None => earned,
        };
        Counted {
            choice,
            conditions,
            standing,
            points,
        }
    }

    /// Returns the choices besides [`Choice::All`].
    fn alternatives(&self, is_bonus: bool) -> Vec<Choice> {
        let mut choices = Vec::new();
        if is_bonus {
            choices.push(Choice::WithoutLateDays);
        }
        if self.conditions.attempt == Counting::Best {
            // The worth of an attempt that the markers have not read is unknown.
            let marked = (0..self.attempts.len()).filter(|&at| self.attempts[at].is_marked());
            choices.extend(marked.map(Choice::Only));
        }
        choices.push(Choice::Nothing);
        choices
    }
}

/// Counts the `work`, which is sorted by deadline, as the exercises themselves are graded.
pub(crate) fn in_order(work: &[Work<'_>]) -> Vec<Counted> {
    count(work, &vec![Choice::All; work.len()])
}

fn count(work: &[Work<'_>], choices: &[Choice]) -> Vec<Counted> {
    let mut used = 0;
    let counted = work.iter().zip(choices).map(|(work, &choice)| {
        let counted = work.count(choice, used);
        used += counted.late_days();
        counted
    });
    counted.collect()
}

/// Returns what makes one mark better than another. Reaching every group's minimum counts for more
/// than a higher number.
pub(crate) fn rank(mark: Mark) -> (Option<Exact>, Option<Exact>) {
    (mark.for_platform, mark.exact)
}

/// Counts the `work` in the way that gives the best `mark`, with as few choices other than
/// [`Choice::All`] as possible. Returns `None` if no other choice can help.
///
/// More work only adds to the choices, so it never lowers the result.
pub(crate) fn best(
    work: &[Work<'_>],
    in_order: &[Counted],
    weighting: &Weighting<'_>,
    mark: impl Fn(&[Counted]) -> Mark,
) -> Option<Vec<Counted>> {
    let lacks_days = |(work, counted): (&Work<'_>, &Counted)| {
        counted.conditions.late_days < work.conditions.late_days
            && counted.points < work.count(Choice::All, 0).points
    };
    if !work.iter().zip(in_order).any(lacks_days) {
        return None;
    }

    // Extend the plans by one exercise at a time, and prune those that cannot win.
    let pools = Pool::partition(work, weighting);
    let mut plans = vec![Plan::default()];
    for submitted in work {
        let bonuses = weighting.groups.iter().filter(|group| group.is_bonus);
        let mut bonuses = bonuses.flat_map(|group| &group.items);
        let alternatives =
            submitted.alternatives(bonuses.any(|item| item.name == submitted.exercise));
        let mut longer = Vec::new();
        for plan in &plans {
            let usual = submitted.count(Choice::All, plan.used);
            longer.push(plan.followed_by(&usual));
            if usual.late_days() > 0 {
                let others = alternatives
                    .iter()
                    .map(|&choice| submitted.count(choice, plan.used));
                let saving = others.filter(|other| other.late_days() < usual.late_days());
                longer.extend(saving.map(|other| plan.followed_by(&other)));
            }
        }
        plans = undominated(longer, &pools);
    }
    let counted = plans.iter().map(|plan| (plan, count(work, &plan.choices)));
    let best = counted.max_by_key(|(plan, counted)| (rank(mark(counted)), Reverse(plan.changes())));
    best.map(|(_, counted)| counted)
}

/// The choices for the first few exercises, and what they result in.
#[derive(Clone, Default)]
struct Plan {
    choices: Vec<Choice>,
    points: Vec<Points>,
    /// The late days that these exercises use.
    used: u32,
}

impl Plan {
    fn followed_by(&self, next: &Counted) -> Self {
        let mut plan = self.clone();
        plan.choices.push(next.choice);
        plan.points.push(next.points);
        plan.used += next.late_days();
        plan
    }

    fn changes(&self) -> usize {
        self.choices
            .iter()
            .filter(|choice| **choice != Choice::All)
            .count()
    }

    /// Returns figures that are all better when they are higher, and that capture the plan's whole
    /// effect on the mark.
    fn merits(&self, pools: &[Pool]) -> Vec<f64> {
        let mut merits = vec![-f64::from(self.used), -(self.changes() as f64)];
        for pool in pools {
            let members = pool.members.iter();
            let points = members
                .filter_map(|&(index, weight)| Some(f64::from(*self.points.get(index)?) * weight));
            let mut points: Vec<f64> = points.collect();
            points.sort_by(f64::total_cmp);
            merits.extend((0..=pool.dropped).map(|count| points.iter().skip(count).sum::<f64>()));
        }
        merits
    }
}

/// Exercises of one group whose points affect the mark only through their weighted sum, after the
/// lowest are dropped.
struct Pool {
    /// The index of each exercise's [`Work`], and the exercise's weight.
    members: Vec<(usize, f64)>,
    /// The largest number of them that the group can drop.
    dropped: usize,
}

impl Pool {
    /// Sorts the exercises whose points can depend on late days into pools.
    fn partition(work: &[Work<'_>], weighting: &Weighting<'_>) -> Vec<Self> {
        let mut all = Vec::new();
        for group in &weighting.groups {
            let mut pools: Vec<Self> = Vec::new();
            for item in &group.items {
                let uses_late_days = |submitted: &Work<'_>| {
                    submitted.exercise == item.name
                        && submitted.count(Choice::All, 0).late_days() > 0
                };
                let Some(index) = work.iter().position(uses_late_days) else {
                    continue;
                };
                let weight = item.weight.to_f64();
                // Which item a group drops depends on the weights, so only items of equal weight
                // are interchangeable.
                let fits = |pool: &&mut Self| group.dropped == 0 || pool.members[0].1 == weight;
                match pools.iter_mut().find(fits) {
                    Some(pool) => pool.members.push((index, weight)),
                    None => pools.push(Self {
                        members: vec![(index, weight)],
                        dropped: group.dropped,
                    }),
                }
            }
            all.extend(pools);
        }
        all
    }
}

/// Removes each plan that another plan matches or beats in every merit. Without this, the number of
/// plans would double with each late exercise.
fn undominated(plans: Vec<Plan>, pools: &[Pool]) -> Vec<Plan> {
    let covers = |merits: &[f64], other: &[f64]| merits.iter().zip(other).all(|(a, b)| a >= b);
    let mut kept: Vec<(Vec<f64>, Plan)> = Vec::new();
    for plan in plans {
        let merits = plan.merits(pools);
        if !kept.iter().any(|(other, _)| covers(other, &merits)) {
            kept.retain(|(other, _)| !covers(&merits, other));
            kept.push((merits, plan));
        }
    }
    kept.into_iter().map(|(_, plan)| plan).collect()
}
