//! Generates the tables of parts and plans in the README and the manual.

use course::{Course, CourseError, Entry, Exercise};
use formats::outline::{Hours, Outline, Placement};
use starter::marked;
use texts::errata;

use super::{Generated, syllabus};

/// The pages that may have generated tables. All of them are optional.
pub(super) const PAGES: [&str; 4] = [
    "README.md",
    "docs/reference/plans.md",
    syllabus::TABLE_PAGE,
    errata::PAGE,
];

/// What to do with the tables that change with every new erratum.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Summaries {
    Fill,
    Skip,
}

/// Returns the page at `path` with its tables filled in, if the course has that page.
pub(super) fn page(
    course: &Course,
    exercises: &[Exercise],
    path: &str,
    summaries: Summaries,
) -> Result<Option<Generated>, CourseError> {
    let Ok(text) = formats::text::read(&course.root().join(path)) else {
        return Ok(None);
    };
    let mut text = marked::fill(&text, |kind| match kind {
        "exercises" => Some(exercises_table(course)),
        "parts" => Some(parts_table(course.outline())),
        _ => plan_table(course.outline(), kind.strip_prefix("plan ")?),
    });
    if summaries == Summaries::Fill {
        text = syllabus::fill(course, exercises, text)?;
    }
    Ok(Some((path.to_owned(), text)))
}

/// Links to the handouts of `packages`. `root` is the path from the page to the checkout's root.
fn handout_links<'a>(root: &str, packages: impl Iterator<Item = &'a String>) -> String {
    let links = packages.map(|name| format!("[{name}]({root}crates/{name}/README.md)"));
    links.collect::<Vec<_>>().join(", ")
}

fn describe_workload<'a>(exercises: impl Iterator<Item = &'a Placement> + Clone) -> String {
    let hours: Hours = exercises
        .clone()
        .filter_map(|exercise| exercise.hours)
        .sum();
    format!("{} exercises take an estimated {hours}", exercises.count())
}

fn parts_table(outline: &Outline) -> String {
    let mut text = String::from("| Part | Core | Electives |\n|---|---|---|\n");
    for (number, (part, exercises)) in (1..).zip(outline.by_part()) {
        let part = part.map_or("**Further exercises**".to_owned(), |part| {
            format!("**{number}. {}.** {}", part.title, part.summary)
        });
        let [core, electives] = [true, false].map(|core| {
            handout_links(
                "",
                exercises
                    .iter()
                    .filter(|exercise| exercise.core == core)
                    .map(|exercise| &exercise.package),
            )
        });
        text += &format!("| {part} | {core} | {electives} |\n");
    }
    let core = describe_workload(outline.exercises.iter().filter(|exercise| exercise.core));
    format!("{text}\nThe core's {core}.")
}

fn plan_table(outline: &Outline, name: &str) -> Option<String> {
    let weeks = &outline.plans.iter().find(|plan| plan.name == name)?.weeks;
    // An exercise of several weeks gives each an equal share of its hours.
    let share = |package: &String| {
        let Hours(least, most) = outline.placement(package)?.hours?;
        let count = weeks
            .iter()
            .filter(|week| week.exercises.contains(package))
            .count();
        let count = u16::try_from(count).ok()?;
        Some(Hours(least.div_ceil(count), most.div_ceil(count)))
    };
    let has_chapters = weeks.iter().any(|week| !week.chapters.is_empty());
    let mut text = String::from(if has_chapters {
        "| Week | Lecture | Exercises | Work | Chapters to read |\n|---|---|---|---|---|\n"
    } else {
        "| Week | Lecture | Exercises | Work |\n|---|---|---|---|\n"
    });
    for (number, week) in (1..).zip(weeks) {
        let hours: Hours = week.exercises.iter().filter_map(share).sum();
        let exercises = handout_links("../../", week.exercises.iter());
        let lecture = match &week.slides {
            Some(deck) => format!("[{}](../lectures/{deck}.md)", week.topic),
            None => week.topic.clone(),
        };
        text += &format!("| {number} | {lecture} | {exercises} | {hours} |");
        if has_chapters {
            let links = week
                .chapters
                .iter()
                .map(|name| format!("[{name}](../book/{name}.md)"));
            text += &format!(" {} |", links.collect::<Vec<_>>().join(", "));
        }
        text.push('\n');
    }
    let packages = outline.exercises_of(name)?;
    let all = describe_workload(
        packages
            .iter()
            .filter_map(|package| outline.placement(package)),
    );
    Some(format!("{text}\nThese {all}."))
}

/// Lists all exercises in one table, for a course that has no parts.
fn exercises_table(course: &Course) -> String {
    let mut table =
        String::from("| | Exercise | Difficulty | Time | State |\n|---|---|---|---|---|\n");
    for entry in course.entries() {
        table.push_str(&row(course, entry));
    }
    table
}

fn row(course: &Course, entry: &Entry) -> String {
    let Entry { id, package, title } = entry;
    match course.exercise(package).map(|exercise| exercise.spec) {
        Ok(spec) => format!(
            "| {id} | [`{package}`](crates/{package}/README.md): {} | {}/10 | {} min | ready |\n",
            spec.title, spec.difficulty, spec.duration_minutes
        ),
        Err(_) => format!("| {id} | `{package}`: {title} | | | planned |\n"),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use test_support::assert_contains;

    #[test]
    fn an_exercise_of_two_weeks_counts_once() {
        let outline = json!({
            "parts": [{"title": "Votes", "summary": "Agree."}],
            "plans": [{"name": "short", "weeks": [
                {"topic": "One", "exercises": ["a", "b"], "slides": "01-one"},
                {"topic": "Two", "exercises": ["b"]}]}],
            "exercises": [
                {"id": "1", "crate": "a", "title": "", "part": "Votes", "hours": [1, 2],
                 "core": true},
                {"id": "2", "crate": "b", "title": "", "part": "Votes", "hours": [4, 8]}],
        });
        let outline = serde_json::from_value(outline).unwrap();
        let plan = super::plan_table(&outline, "short").unwrap();
        let end = "| 3 to 6 hours |\n| 2 | Two | [b](../../crates/b/README.md) | 2 to 4 hours |\n\n\
                   These 2 exercises take an estimated 5 to 10 hours.";
        assert!(plan.ends_with(end), "{plan}");
        assert_contains(&plan, &["| 1 | [One](../lectures/01-one.md) |"]);
        let row = "| **1. Votes.** Agree. | [a](crates/a/README.md) | [b](crates/b/README.md) |";
        assert_eq!(super::parts_table(&outline).lines().nth(2), Some(row));
    }
}
