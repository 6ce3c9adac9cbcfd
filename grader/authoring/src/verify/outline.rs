//! The course and each of its plans can be taken from first to last.

use rules::outline::{Outline, Plan};

pub(super) fn faults(outline: &Outline) -> Vec<String> {
    let all: Vec<&str> = outline
        .exercises
        .iter()
        .map(|it| it.package.as_str())
        .collect();
    let mut faults = order_faults(outline, "the course", &all);
    for name in outline.plan_names() {
        let packages = outline.exercises_of(name).unwrap_or_default();
        faults.extend(order_faults(
            outline,
            &format!("the plan `{name}`"),
            &packages,
        ));
    }
    let listed: Vec<&String> = outline.parts.iter().map(|it| &it.title).collect();
    let mut named: Vec<&String> = outline.exercises.iter().flat_map(|it| &it.part).collect();
    named.dedup();
    if named != listed {
        faults.push(format!(
            "its exercises go through the parts {named:?}, expected {listed:?}; keep the exercises of a part together, in \
             the order of `parts`"
        ));
    }
    for exercise in &outline.exercises {
        if let Some(hours) = exercise.hours.filter(|it| it.0 > it.1) {
            faults.push(format!(
                "`{}` takes {hours}; put the lower estimate first",
                exercise.package
            ));
        }
    }
    faults.extend(chapter_faults(outline));
    faults.extend(
        outline
            .plans
            .iter()
            .flat_map(|plan| reading_faults(outline, plan)),
    );
    faults
}

fn chapter_faults(outline: &Outline) -> Vec<String> {
    let mut faults = Vec::new();
    for (index, chapter) in outline.chapters.iter().enumerate() {
        let name = &chapter.name;
        let neighbours = Vec::from_iter(chapter.before.iter().chain(&chapter.after));
        if !matches!(neighbours[..], [package] if outline.placement(package).is_some()) {
            faults.push(format!(
                "the chapter `{name}` has no place in the course; name an exercise in either `before` or `after`"
            ));
        }
        let is_repeated = outline.chapters[..index].iter().any(|it| it.name == *name);
        if is_repeated || outline.placement(name).is_some() {
            faults.push(format!(
                "the chapter `{name}` has the name of an exercise or of another chapter; rename it"
            ));
        }
    }
    faults
}

/// A plan may leave out a chapter, or the exercise beside it.
fn reading_faults(outline: &Outline, plan: &Plan) -> Vec<String> {
    let first_week = |package: &Option<String>| {
        let package = package.as_ref()?;
        plan.weeks
            .iter()
            .position(|it| it.exercises.contains(package))
    };
    let weeks = plan.weeks.iter().enumerate();
    let readings = weeks.flat_map(|(index, week)| week.chapters.iter().map(move |it| (index, it)));
    let faults = readings.filter_map(|(week, name)| {
        let fault = match outline.chapter(name) {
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
            "week {} of the plan `{}` has `{name}`, {fault}",
            week + 1,
            plan.name
        ))
    });
    faults.collect()
}

fn order_faults(outline: &Outline, whole: &str, packages: &[&str]) -> Vec<String> {
    let mut faults = Vec::new();
    for (index, package) in packages.iter().enumerate() {
        let Some(placement) = outline.placement(package) else {
            faults.push(format!(
                "{whole} names the unknown exercise `{package}`; correct the name"
            ));
            continue;
        };
        for needed in &placement.prerequisites {
            if !packages[..index].contains(&needed.as_str()) {
                faults.push(format!(
                    "`{package}` needs `{needed}`, which does not come before it in {whole}; move `{needed}` \
                     earlier, or change the prerequisites"
                ));
            }
        }
    }
    faults
}

#[cfg(test)]
mod tests {
    use rules::outline::{Hours, Outline};

    #[track_caller]
    fn check(change: impl FnOnce(&mut Outline), expected: &str) {
        let course = verdict::course::Course::find(env!("CARGO_MANIFEST_DIR").as_ref()).unwrap();
        let mut outline = course.outline().clone();
        assert_eq!(super::faults(&outline), [""; 0]);
        change(&mut outline);
        let faults = super::faults(&outline).join("\n");
        assert!(
            faults.contains(expected),
            "expected {expected} in: {faults}"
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
        check(|it| it.chapters[0].after = None, unplaced);
        check(|it| it.chapters[0].after = Some("rat".into()), unplaced);
        check(
            |it| it.chapters[0].before = Some("raft-core".into()),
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
