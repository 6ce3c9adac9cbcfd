//! Validates a scheme, and expands the course plans in its groups into exercises.

use std::collections::BTreeSet;

use course::Course;
use formats::outline::{Outline, Plan};

use super::{Exact, Excuse, Scheme, WrittenGroup};

/// How much each group and each item counts towards the final mark, according to a valid scheme.
#[derive(Debug, Clone)]
pub struct Weighting<'a> {
    /// The scheme as it is written.
    pub scheme: &'a Scheme,
    /// The groups, in the order of the file.
    pub groups: Vec<Group>,
}

/// Items whose weighted average has a fixed share of the mark.
#[derive(Debug, Clone)]
pub struct Group {
    /// The name that tables and excuses use.
    pub name: String,
    /// The group's share of the mark, relative to the other groups.
    pub weight: Exact,
    /// The plan's exercises, followed by the items that the file lists.
    pub items: Vec<Item>,
    /// How many of a student's worst items are dropped.
    pub dropped: usize,
    /// The percentage below which the student gets the lowest letter.
    pub at_least: Option<Exact>,
    /// Whether it comes on top of the other groups. Its `weight` is then the most that it adds, in
    /// per cent of the maximum.
    pub is_bonus: bool,
}

/// An exercise or a column.
#[derive(Debug, Clone)]
pub struct Item {
    /// The exercise's package, or the column's name.
    pub name: String,
    /// The weight relative to the other items of the group.
    pub weight: Exact,
}

/// What a scheme needs to know of a course.
pub(super) struct Curriculum<'a> {
    pub(super) exercises: Vec<&'a str>,
    /// The exercises of each plan, with the number of weeks that each takes.
    pub(super) plans: Vec<(&'a str, Vec<(&'a str, usize)>)>,
}

impl<'a> Curriculum<'a> {
    fn from_course(course: &'a Course) -> Self {
        let outline = course.outline();
        let plans = outline
            .plan_names()
            .into_iter()
            .map(|name| (name, exercises_with_weeks(outline, name)))
            .collect();
        Self {
            exercises: course.written(),
            plans,
        }
    }
}

/// Lists the exercises of the plan with this `name`, each with the number of weeks that it takes.
fn exercises_with_weeks<'a>(outline: &'a Outline, name: &str) -> Vec<(&'a str, usize)> {
    let mut calendars: Vec<&Plan> = outline
        .plans
        .iter()
        .filter(|plan| plan.name == name)
        .collect();
    // `core` has no calendar, so each exercise takes as long as it does at most in the other plans.
    if calendars.is_empty() {
        calendars.extend(&outline.plans);
    }

    let mut exercises = Vec::new();
    for exercise in outline.exercises_of(name).unwrap_or_default() {
        let weeks = calendars
            .iter()
            .map(|plan| count_weeks(plan, exercise))
            .max();
        exercises.push((exercise, weeks.unwrap_or_default().max(1)));
    }
    exercises
}

/// Counts the weeks of `plan` in which students work on `exercise`.
fn count_weeks(plan: &Plan, exercise: &str) -> usize {
    plan.weeks
        .iter()
        .filter(|week| week.exercises.iter().any(|name| name == exercise))
        .count()
}

impl Scheme {
    /// Validates the scheme against `course`, and expands its plans.
    ///
    /// The error names the invalid setting and says how to fix it.
    pub fn resolve(&self, course: &Course) -> Result<Weighting<'_>, String> {
        self.resolve_in(&Curriculum::from_course(course))
    }

    pub(super) fn resolve_in(&self, curriculum: &Curriculum<'_>) -> Result<Weighting<'_>, String> {
        self.check_scale()?;
        let groups = self
            .groups
            .iter()
            .map(|group| self.resolve_group(group, curriculum));
        let weighting = Weighting {
            scheme: self,
            groups: groups.collect::<Result<_, _>>()?,
        };
        self.check_weights()?;
        weighting.check_names(curriculum)?;
        Ok(weighting)
    }

    fn check_scale(&self) -> Result<(), String> {
        let maximum = &self.maximum;
        let step = &self.step;
        if step.is_zero() || !step.is_multiple_of(&Exact::hundredth()) {
            return Err(format!(
                "`step` in [final] is {step}, but platforms keep two decimals; write 0.01 or a \
                 multiple of it"
            ));
        }
        if maximum.is_zero() || !maximum.is_multiple_of(step) {
            return Err(format!(
                "`maximum` in [final] is {maximum}, but must be more than 0 and a multiple of \
                 the step, {step}"
            ));
        }
        if self.bonus_needs > *maximum {
            return Err(format!(
                "`bonus-needs` in [final] is {}, but the highest mark is {maximum}; write a \
                 mark, not a percentage",
                self.bonus_needs
            ));
        }

        let mut thresholds = BTreeSet::new();
        for (letter, threshold) in &self.letters {
            if threshold > maximum {
                return Err(format!(
                    "the letter `{letter}` begins at {threshold}, but the highest mark is \
                     {maximum}; write its lowest mark, not a percentage"
                ));
            }
            if !thresholds.insert(threshold) {
                return Err(format!(
                    "`{letter}` and another letter both begin at {threshold}; give each its own \
                     lowest mark"
                ));
            }
        }
        match thresholds.first() {
            Some(lowest) if !lowest.is_zero() => Err(format!(
                "marks below {lowest} have no letter; add one that begins at 0, such as `F = 0`"
            )),
            _ => Ok(()),
        }
    }

    fn check_weights(&self) -> Result<(), String> {
        if self.groups.is_empty() {
            return Err(
                "[final] has no groups; add a table [[final.groups]] with `items` or a `plan`"
                    .to_owned(),
            );
        }
        let regular = self.groups.iter().filter(|group| !group.bonus);
        let regular_count = regular.clone().count();
        if regular_count == 0 {
            return Err(
                "all groups have `bonus = true`; add at least one regular group".to_owned(),
            );
        }
        let weights = regular.filter_map(|group| group.weight.clone());
        let count = weights.clone().count();
        let sum = weights.sum::<Exact>();
        match count {
            0 => Ok(()),
            _ if count < regular_count => Err(
                "only some groups have a `weight`; give every group a weight, or remove all \
                 weights to weight the groups equally"
                    .to_owned(),
            ),
            _ if sum != Exact::hundred() => Err(format!(
                "the weights of the groups add up to {sum}, but they are percentages and must \
                 add up to 100; mark an extra-credit group with `bonus = true`"
            )),
            _ => Ok(()),
        }
    }

    fn resolve_group(
        &self,
        written: &WrittenGroup,
        curriculum: &Curriculum<'_>,
    ) -> Result<Group, String> {
        let only_item = match written.items.as_slice() {
            [item] => Some(item),
            _ => None,
        };
        let name = written
            .name
            .as_ref()
            .or(written.plan.as_ref())
            .or(only_item);
        let name = name.ok_or("a group has no name; add one, such as `name = \"labs\"`")?;
        let to_error = |text: String| format!("the group `{name}` {text}");
        let items = self.items(written, curriculum).map_err(to_error)?;
        self.check_bonus_and_hurdle(written).map_err(to_error)?;
        let dropped = count_dropped(written, items.len()).map_err(to_error)?;

        Ok(Group {
            name: name.clone(),
            weight: written.weight.clone().unwrap_or_else(|| 1.into()),
            items,
            dropped,
            at_least: written.at_least.clone(),
            is_bonus: written.bonus,
        })
    }

    /// Checks a group's `bonus` and `at-least`. The caller prefixes an error with the group's name.
    fn check_bonus_and_hurdle(&self, written: &WrittenGroup) -> Result<(), String> {
        if written.bonus && written.weight.as_ref().is_none_or(Exact::is_zero) {
            return Err(
                "is a bonus without a `weight`; set `weight` to the percentage that it can add \
                 to the mark"
                    .to_owned(),
            );
        }
        match &written.at_least {
            Some(_) if written.bonus => {
                Err("is a bonus, which cannot be required; remove `at-least`".to_owned())
            }
            Some(_) if self.letters.is_empty() => Err(
                "has `at-least`, which gives students below it the lowest letter, but no \
                 letters are defined; add `letters` to [final]"
                    .to_owned(),
            ),
            Some(least) if *least > Exact::hundred() => Err(format!(
                "has `at-least = {least}`; write a percentage of at most 100"
            )),
            _ => Ok(()),
        }
    }

    /// Lists a group's items with their weights. The caller prefixes an error with the group's
    /// name.
    fn items(
        &self,
        written: &WrittenGroup,
        curriculum: &Curriculum<'_>,
    ) -> Result<Vec<Item>, String> {
        let mut items: Vec<(&str, usize)> = Vec::new();
        if let Some(plan) = &written.plan {
            let names = curriculum.plans.iter().map(|(name, _)| *name);
            check_known(plan, names, "a plan of the course")?;
            let planned = curriculum.plans.iter().filter(|(name, _)| name == plan);
            items.extend(planned.flat_map(|(_, exercises)| exercises));
        }
        for name in &written.items {
            let columns = self.columns.keys().map(String::as_str);
            let known = curriculum.exercises.iter().copied().chain(columns);
            check_known(name, known, "an exercise or a table [final.columns.NAME]")?;
            items.push((name, 1));
        }

        for (name, weight) in &written.weights {
            check_known(
                name,
                items.iter().map(|(name, _)| *name),
                "one of its items",
            )?;
            if weight.is_zero() {
                return Err(format!(
                    "gives `{name}` the weight 0; list only the items that count"
                ));
            }
        }

        let item = |(name, weeks): (&str, usize)| Item {
            name: name.to_owned(),
            weight: written
                .weights
                .get(name)
                .cloned()
                .unwrap_or_else(|| weeks.into()),
        };
        Ok(items.into_iter().map(item).collect())
    }
}

impl Weighting<'_> {
    /// The items of all groups, in order.
    pub fn items(&self) -> impl Iterator<Item = &Item> + Clone {
        self.groups.iter().flat_map(|group| &group.items)
    }

    /// Returns whether any group has the exercise or column `name`.
    pub fn has_item(&self, name: &str) -> bool {
        self.items().any(|item| item.name == name)
    }

    /// The names of the items that `excuse` covers.
    pub fn excused_by<'a>(&'a self, excuse: &'a Excuse) -> impl Iterator<Item = &'a str> {
        self.groups.iter().flat_map(|group| {
            let is_covered = |item: &&Item| {
                excuse.from.contains(&item.name) || excuse.from.contains(&group.name)
            };
            group
                .items
                .iter()
                .filter(is_covered)
                .map(|item| item.name.as_str())
        })
    }

    fn check_names(&self, curriculum: &Curriculum<'_>) -> Result<(), String> {
        let mut names = BTreeSet::new();
        for item in self.items() {
            if !names.insert(item.name.as_str()) {
                return Err(format!(
                    "`{}` is in the groups twice, so it would count twice; keep one",
                    item.name
                ));
            }
        }

        for (name, column) in &self.scheme.columns {
            let error = match name.as_str() {
                name if curriculum.exercises.contains(&name) => {
                    "has the name of an exercise; rename it"
                }
                name if !names.contains(name) => {
                    "is in no group, so it would not count; add it to the `items` of a group"
                }
                _ if column.maximum.is_zero() => {
                    "has `maximum = 0`; set it to the number of points for full marks"
                }
                _ => continue,
            };
            return Err(format!("the column `{name}` {error}"));
        }

        for group in self
            .groups
            .iter()
            .filter(|group| !group.is_named_after_its_only_item())
        {
            if !names.insert(&group.name) {
                return Err(format!(
                    "the group `{}` has the name of an item or of another group; rename it",
                    group.name
                ));
            }
        }

        for excuse in &self.scheme.excused {
            for name in &excuse.from {
                check_known(name, names.iter().copied(), "a group or an item of one")
                    .map_err(|error| format!("the excuse for `{}` {error}", excuse.student))?;
            }
        }
        Ok(())
    }
}

impl Group {
    /// Whether it has one item, and that item's name.
    pub fn is_named_after_its_only_item(&self) -> bool {
        matches!(&self.items[..], [only] if only.name == self.name)
    }
}

/// Returns how many of a group's `count` items are dropped. The caller prefixes an error with the
/// group's name.
fn count_dropped(written: &WrittenGroup, count: usize) -> Result<usize, String> {
    match (written.best, written.drop_lowest) {
        _ if count == 0 => Err("is empty; give it `items` or a `plan`".to_owned()),
        (Some(_), Some(_)) => Err("has both `best` and `drop-lowest`; keep one".to_owned()),
        (Some(best), _) if !(1..=count).contains(&best) => Err(format!(
            "has `best = {best}`, but that must be from 1 to the number of its items, {count}"
        )),
        (_, Some(dropped)) if dropped >= count => Err(format!(
            "has `drop-lowest = {dropped}`, but that must be less than the number of its \
             items, {count}"
        )),
        (Some(best), _) => Ok(count - best),
        (_, dropped) => Ok(dropped.unwrap_or_default()),
    }
}

fn check_known<'a>(
    name: &str,
    known: impl Iterator<Item = &'a str> + Clone,
    what: &str,
) -> Result<(), String> {
    if known.clone().any(|known| known == name) {
        return Ok(());
    }
    let advice = match formats::text::nearest(name, known) {
        Some(nearest) => format!("the nearest name is `{nearest}`"),
        None => "correct or remove it".to_owned(),
    };
    Err(format!("names `{name}`, which is not {what}; {advice}"))
}
