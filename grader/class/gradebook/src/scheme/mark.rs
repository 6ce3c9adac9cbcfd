//! Computes one student's final mark from their scores.

use std::cmp::Reverse;

use super::{Exact, Group, Rounding, Scheme, Weighting};

/// A student's result in one exercise or column.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Score {
    /// A result, in per cent; it may be 0.
    Earned(Exact),
    /// The student submitted nothing. This counts as 0, and may be dropped.
    Missing,
    /// The item is ignored, and does not count towards `drop-lowest`.
    Excused,
    /// Not known yet, so the mark is not final.
    Open,
    /// A result, in per cent, that may still change. It counts for now, but the mark is not final.
    Provisional(Exact),
}

impl Score {
    /// Whether it keeps the mark from being final.
    pub fn is_open(&self) -> bool {
        matches!(self, Self::Open | Self::Provisional(_))
    }
}

/// A student's mark, with the intermediate results.
#[derive(Debug, Clone)]
pub struct Mark {
    /// The result of each group, in the order of [`Weighting::groups`].
    pub groups: Vec<GroupResult>,
    /// The unrounded mark without open items, or `None` if no item counts.
    pub exact: Option<Exact>,
    /// The mark, rounded to the scheme's step.
    pub rounded: Option<Exact>,
    /// Whether there is a mark, and no item is open.
    pub is_final: bool,
    /// The letter of the rounded mark, once that is final.
    pub letter: Option<String>,
    /// The bonus points that were cut from `exact` because they exceed the maximum.
    pub surplus: Exact,
    /// The final mark for a platform, which derives its letter from the number. If a group is below
    /// its `at-least`, this is lowered to a mark that has the lowest letter.
    pub for_platform: Option<Exact>,
}

/// A student's result in one group.
#[derive(Debug, Clone)]
pub struct GroupResult {
    /// The weighted average of the items that count; none if all are excused or open.
    pub percent: Option<Exact>,
    /// The group's percentage of this student's mark. The weight of a group without a result is
    /// spread over the others. For a bonus group, this is its weight, or 0 if the student misses
    /// `bonus-needs`.
    pub share: Exact,
    /// The indices of the dropped items.
    pub dropped: Vec<usize>,
    /// Whether `percent` is below the group's `at-least`.
    pub is_failed: bool,
}

/// An item with a result.
struct Candidate<'a> {
    index: usize,
    weight: &'a Exact,
    percent: Exact,
    is_missing: bool,
}

impl Weighting<'_> {
    /// Computes a student's mark. `score` returns their result for an item's name.
    pub fn mark(&self, score: impl Fn(&str) -> Score) -> Mark {
        let mut groups: Vec<GroupResult> = self
            .groups
            .iter()
            .map(|group| group.result(&score))
            .collect();
        let scheme = self.scheme;
        let uncapped = self.sum_up(&mut groups);
        let exact = uncapped.clone().map(|sum| sum.min(scheme.maximum.clone()));
        let surplus = uncapped.zip(exact.clone()).map(|(sum, exact)| sum - exact);
        let rounded = exact.as_ref().map(|exact| scheme.round(exact));
        let is_final = rounded.is_some() && !self.items().any(|item| score(&item.name).is_open());

        let mut for_platform = if is_final { rounded.clone() } else { None };
        if groups.iter().any(|group| group.is_failed) {
            for_platform = for_platform.map(|mark| mark.min(scheme.highest_failing_mark()));
        }
        Mark {
            groups,
            exact,
            rounded,
            is_final,
            letter: for_platform.as_ref().and_then(|mark| scheme.letter(mark)),
            surplus: surplus.unwrap_or_default(),
            for_platform,
        }
    }

    /// Normalises the weights in `results` into shares, and returns the weighted sum on the
    /// scheme's scale. Returns `None` if no regular group counts.
    fn sum_up(&self, results: &mut [GroupResult]) -> Option<Exact> {
        let hundred = Exact::hundred();
        let points = |result: &GroupResult| {
            let percent = result.percent.clone().unwrap_or_default();
            &(&percent * &result.share) * &self.scheme.maximum / (&hundred * &hundred)
        };
        let (bonuses, mut regular): (Vec<_>, Vec<_>) = self
            .groups
            .iter()
            .zip(results)
            .partition(|(group, _)| group.is_bonus);

        let weights: Exact = regular.iter().map(|(_, result)| result.share.clone()).sum();
        if weights.is_zero() {
            return None;
        }
        for (_, result) in &mut regular {
            result.share = &(&result.share / &weights) * &hundred;
        }
        let mut sum: Exact = regular.iter().map(|(_, result)| points(result)).sum();

        let has_bonus = self.scheme.round(&sum) >= self.scheme.bonus_needs;
        for (_, result) in bonuses {
            if !has_bonus {
                result.share = Exact::default();
            }
            sum = sum + points(result);
        }
        Some(sum)
    }
}

impl Scheme {
    pub(super) fn round(&self, mark: &Exact) -> Exact {
        mark.rounded(&self.step, self.rounding)
    }

    pub(super) fn letter(&self, mark: &Exact) -> Option<String> {
        let reached = self
            .letters
            .iter()
            .filter(|(_, threshold)| *threshold <= mark);
        let (letter, _) = reached.max_by_key(|(_, threshold)| *threshold)?;
        Some(letter.clone())
    }

    /// Returns a mark that is 1% of the maximum below the second-lowest letter. The margin keeps a
    /// platform that hides decimals from showing it as a pass.
    pub(super) fn highest_failing_mark(&self) -> Exact {
        let thresholds = self
            .letters
            .values()
            .filter(|threshold| !threshold.is_zero());
        let Some(threshold) = thresholds.min() else {
            return self.maximum.clone();
        };
        let below = threshold - &(&self.maximum / &Exact::hundred());
        below
            .rounded(&self.step, Rounding::Down)
            .max(Exact::default())
    }
}

impl Group {
    /// Computes the group's result. `share` holds the raw weight until the caller normalises it.
    fn result(&self, score: &impl Fn(&str) -> Score) -> GroupResult {
        let mut candidates = Vec::new();
        let mut open = 0;
        let mut is_final = true;
        for (index, item) in self.items.iter().enumerate() {
            let score = score(&item.name);
            let is_missing = score == Score::Missing;
            is_final &= !score.is_open();
            let percent = match score {
                Score::Earned(percent) | Score::Provisional(percent) => percent,
                Score::Missing => Exact::default(),
                Score::Excused => continue,
                Score::Open => {
                    open += 1;
                    continue;
                }
            };
            candidates.push(Candidate {
                index,
                weight: &item.weight,
                percent,
                is_missing,
            });
        }

        // Drop the worst items, but always keep one.
        let kept = (candidates.len() + open).saturating_sub(self.dropped);
        let kept = kept.max(1).min(candidates.len());
        let mut percent = (kept > 0).then(|| move_best_to_front(&mut candidates, kept));
        if self.is_bonus {
            percent = percent.map(|percent| percent.min(Exact::hundred()));
        }
        let is_below = |(percent, least)| percent < least;
        GroupResult {
            share: percent
                .as_ref()
                .map(|_| self.weight.clone())
                .unwrap_or_default(),
            dropped: candidates[kept..].iter().map(|item| item.index).collect(),
            is_failed: is_final
                && percent
                    .as_ref()
                    .zip(self.at_least.as_ref())
                    .is_some_and(is_below),
            percent,
        }
    }
}

/// Moves the `count` candidates with the highest weighted average to the front, and returns that
/// average. Ties favour submitted work, and then the earlier item.
///
/// With unequal weights these need not be the highest percentages: a heavy 60 can hurt more than a
/// light 50. So this is Dinkelbach's method: take the items that lift the last average most, until
/// it no longer rises.
fn move_best_to_front(candidates: &mut [Candidate<'_>], count: usize) -> Exact {
    let mut average = Exact::default();
    loop {
        candidates.sort_by_cached_key(|item| {
            (
                Reverse(&(&item.percent - &average) * item.weight),
                item.is_missing,
                item.index,
            )
        });
        let kept = candidates[..count].iter();
        let points: Exact = kept.clone().map(|item| &item.percent * item.weight).sum();
        let next = points / kept.map(|item| item.weight.clone()).sum();
        if next == average {
            return average;
        }
        average = next;
    }
}
