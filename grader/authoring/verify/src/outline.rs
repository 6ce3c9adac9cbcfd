//! Checks that the course and each of its plans put prerequisites and chapters in a usable order.

use formats::outline::{Outline, Plan};

pub(super) fn problems(outline: &Outline) -> Vec<String> {
    let all: Vec<&str> = outline
        .exercises
        .iter()
        .map(|exercise| exercise.package.as_str())
        .collect();
    let mut problems = order_problems(outline, "the course", &all);
    for name in outline.plan_names() {
        let packages = outline.exercises_of(name).unwrap_or_default();
        problems.extend(order_problems(
            outline,
            &format!("the plan `{name}`"),
            &packages,
        ));
    }
    let listed: Vec<&String> = outline.parts.iter().map(|part| &part.title).collect();
    let mut named: Vec<&String> = outline
        .exercises
        .iter()
        .flat_map(|exercise| &exercise.part)
        .collect();
    named.dedup();
    if named != listed {
        problems.push(format!(
            "its exercises go through the parts {named:?}, expected {listed:?}; keep the \
             exercises of a part together, in the order of `parts`"
        ));
    }
    for exercise in &outline.exercises {
        if let Some(hours) = exercise.hours.filter(|hours| hours.0 > hours.1) {
            problems.push(format!(
                "`{}` takes {hours}; put the lower estimate first",
                exercise.package
            ));
        }
    }
    problems.extend(chapter_problems(outline));
    problems.extend(
        outline
            .plans
            .iter()
            .flat_map(|plan| reading_problems(outline, plan)),
    );
    problems
}

fn chapter_problems(outline: &Outline) -> Vec<String> {
    let mut problems = Vec::new();
    for (index, chapter) in outline.chapters.iter().enumerate() {
        let name = &chapter.name;
        let neighbours: Vec<_> = chapter.before.iter().chain(&chapter.after).collect();
        if !matches!(neighbours[..], [package] if outline.placement(package).is_some()) {
            problems.push(format!(
                "the chapter `{name}` has no place in the course; name an exercise in either \
                 `before` or `after`"
            ));
        }
        let is_repeated = outline.chapters[..index]
            .iter()
            .any(|earlier| earlier.name == *name);
        if is_repeated || outline.placement(name).is_some() {
            problems.push(format!(
                "the chapter `{name}` has the name of an exercise or of another chapter; rename it"
            ));
        }
    }
    problems
}

/// Checks the weeks of a plan's chapters. A plan may omit a chapter, or the exercise next to it.
fn reading_problems(outline: &Outline, plan: &Plan) -> Vec<String> {
    let first_week = |package: &Option<String>| {
        let package = package.as_ref()?;
        plan.weeks
            .iter()
            .position(|week| week.exercises.contains(package))
    };
    let weeks = plan.weeks.iter().enumerate();
    let readings =
        weeks.flat_map(|(index, week)| week.chapters.iter().map(move |name| (index, name)));
    let problems = readings.filter_map(|(week, name)| {
        let problem = match outline.chapter(name) {
            None => "which is not a chapter; correct the name",
            Some(it) if first_week(&it.before).is_some_and(|first| first < week) => {
                "later than the exercise that it prepares for; move it to an earlier week"
            }
            Some(it) if first_week(&it.after).is_some_and(|first| first > week) => {
                "earlier than the exercise that it follows; move it to a later week"
            }
            Some(_) => return None,
        };
        Some(format!(
            "week {} of the plan `{}` has `{name}`, {problem}",
            week + 1,
            plan.name
        ))
    });
    problems.collect()
}

fn order_problems(outline: &Outline, whole: &str, packages: &[&str]) -> Vec<String> {
    let mut problems = Vec::new();
    for (index, package) in packages.iter().enumerate() {
        let Some(placement) = outline.placement(package) else {
            problems.push(format!(
                "{whole} names the unknown exercise `{package}`; correct the name"
            ));
            continue;
        };
        for needed in &placement.prerequisites {
            if !packages[..index].contains(&needed.as_str()) {
                problems.push(format!(
                    "`{package}` needs `{needed}`, which does not come before it in {whole}; move \
                     `{needed}` earlier, or change the prerequisites"
                ));
            }
        }
    }
    problems
}

#[cfg(test)]
mod tests {
    use formats::outline::{Hours, Outline};

    #[track_caller]
    fn check(change: impl FnOnce(&mut Outline), expected: &str) {
        let course = test_support::fixtures::real_course();
        let mut outline = course.outline().clone();
        assert_eq!(super::problems(&outline), [""; 0]);
        change(&mut outline);
        let problems = super::problems(&outline).join("\n");
        assert!(
            problems.contains(expected),
            "expected {expected} in: {problems}"
        );
    }

    #[test]
    fn a_prerequisite_comes_earlier_in_the_course_the_core_and_every_plan() {
        let needs =
            |whole| format!("needs `vector-clock`, which does not come before it in {whole}");
        check(|it| it.exercises.swap(1, 2), &needs("the course"));
        check(|it| it.exercises[1].core = false, &needs("the plan `core`"));
        check(
            |it| it.plans[0].weeks.swap(1, 2),
            &needs("the plan `6-weeks`"),
        );
    }

    #[test]
    fn a_chapter_has_one_place_and_its_week_agrees_with_it() {
        let unplaced = "has no place in the course";
        check(|it| it.chapters[1].after = None, unplaced);
        check(|it| it.chapters[1].after = Some("rat".into()), unplaced);
        check(
            |it| it.chapters[1].before = Some("raft-core".into()),
            unplaced,
        );
        check(|it| it.chapters[0].name = "raft-core".into(), "rename it");
        check(|it| it.chapters.push(it.chapters[0].clone()), "rename it");
        for (week, name, expected) in [
            (0, "rat", "`rat`, which is not a chapter"),
            (
                0,
                "isolation",
                "week 1 of the plan `6-weeks` has `isolation`, earlier",
            ),
            (
                5,
                "quorums",
                "week 6 of the plan `6-weeks` has `quorums`, later",
            ),
        ] {
            check(
                |it| it.plans[0].weeks[week].chapters.push(name.into()),
                expected,
            );
        }
    }

    #[test]
    fn unknown_names_split_parts_and_reversed_hours_are_reported() {
        check(
            |it| it.plans[0].weeks[0].exercises.push("rat".into()),
            "unknown exercise `rat`",
        );
        check(
            |it| it.exercises.swap(3, 4),
            "keep the exercises of a part together",
        );
        check(
            |it| it.exercises[0].hours = Some(Hours(6, 3)),
            "takes 6 to 3 hours",
        );
    }
}
