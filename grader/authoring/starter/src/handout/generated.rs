//! Generates the parts of a handout that follow from the spec.

use course::{BesidesTests, Features};
use formats::catalogue::section_number;
use formats::outline::{Placement, working_time};
use formats::spec::{Credit, Criterion, EssentialRule, Spec};
use formats::text::fill;

/// The width at which text is wrapped, so that the Markdown source stays readable.
const WIDTH: usize = 110;

/// Returns the text for a generated region, or `None` if its `kind` is unknown.
pub fn part(
    kind: &str,
    spec: &Spec,
    place: Option<&Placement>,
    features: &Features,
) -> Option<String> {
    match kind {
        "facts" => {
            let table = match place {
                Some(place) if place.part.is_some() => facts_in_a_part(spec, place),
                _ => facts(spec),
            };
            Some(table + &left_out(spec, features))
        }
        "points" => Some(points(spec, features)),
        "quiz" => Some(quiz(spec)),
        "recap" => Some(recap(spec)),
        _ => None,
    }
}

/// Returns a paragraph that names the criteria with 0 points, or nothing if there are none.
fn left_out(spec: &Spec, features: &Features) -> String {
    let criteria = spec.criteria.iter().filter(|row| row.points == 0);
    let names: Vec<String> = criteria
        .clone()
        .map(|row| format!("{} (section {})", row.name, section_number(&row.passage)))
        .collect();
    if names.is_empty() {
        return String::new();
    }
    let mut text = format!(
        "**Not graded in your class: {}.** Those tests do not count, even where this handout calls \
         a rule essential. The lesson and the public tests still cover the whole exercise, and \
         your code must keep the whole API.",
        names.join(", ")
    );
    for row in criteria {
        let users = match features.graded_users(spec, row) {
            Some(users) if users.is_empty() => continue,
            Some(users) => format!("these criteria still need it: {}", users.join(", ")),
            None => "other criteria may still need it".to_owned(),
        };
        let section = section_number(&row.passage);
        text += &format!(" Do not skip section {section}, because {users}.");
    }
    format!("\n\n{}", item("", &text))
}

/// The facts of an exercise that `spec/course.json` places in a part.
fn facts_in_a_part(spec: &Spec, place: &Placement) -> String {
    let part = place.part.as_deref().unwrap_or_default();
    let kind = if place.core { "core" } else { "elective" };
    // Each prerequisite gets its own row, because a table row cannot be wrapped.
    let earlier = place
        .prerequisites
        .iter()
        .map(|name| ("Prerequisite", format!("[{name}](../{name}/README.md)")));
    let rows = [
        ("Part", format!("{part} ({kind})")),
        ("Concept", spec.concept.clone()),
        ("Difficulty", format!("{}/10", spec.difficulty)),
        (
            "Time",
            format!("{} (estimated)", working_time(spec, Some(place))),
        ),
    ];
    let rows = rows.into_iter().chain(earlier).chain([
        ("Background", spec.prerequisites.join("; ")),
        ("Complexity", in_words(&spec.complexity)),
    ]);
    table_of_facts(rows)
}

/// The syllabus writes `T2 O(n) x S1 O(1)` for `time O(n); memory O(1)`.
fn in_words(complexity: &str) -> String {
    let split = || {
        let (time, memory) = complexity.strip_prefix('T')?.split_once(" x S")?;
        Some(format!(
            "time {}; memory {}",
            time.split_once(' ')?.1,
            memory.split_once(' ')?.1
        ))
    };
    split().unwrap_or_else(|| complexity.to_owned())
}

fn facts(spec: &Spec) -> String {
    let xp = match spec.xp {
        0 => String::new(),
        xp => xp.to_string(),
    };
    let rows = [
        ("Module", spec.module.clone()),
        ("Concept", spec.concept.clone()),
        ("Difficulty", format!("{}/10", spec.difficulty)),
        ("Tier", spec.tier.to_string()),
        ("Duration", format!("{} min", spec.duration_minutes)),
        ("XP", xp),
        ("Complexity", spec.complexity.clone()),
        ("Prerequisites", spec.prerequisites.join("; ")),
        ("Domains", spec.domains.join(", ")),
    ];
    table_of_facts(rows.into_iter())
}

fn table_of_facts(rows: impl Iterator<Item = (&'static str, String)>) -> String {
    let rows: Vec<_> = rows
        .filter(|(_, value)| !value.is_empty())
        .map(|(name, value)| format!("| **{name}** | {value} |"))
        .collect();
    format!("| | |\n|---|---|\n{}", rows.join("\n"))
}

/// Describes what each criterion is worth, and lists the essential rules.
fn points(spec: &Spec, features: &Features) -> String {
    let can_skip = |row: &Criterion| features.can_skip(spec, row);
    let has_column = spec.criteria.iter().any(can_skip);
    let rows = spec.criteria.iter().map(|row| {
        let whole = match row.credit {
            _ if row.points == 0 => " (not graded)",
            Credit::Proportional => "",
            Credit::AllOrNothing => ", all or nothing",
        };
        let skip = match (has_column, can_skip(row)) {
            (false, _) => "",
            (true, true) => " yes |",
            (true, false) => " no |",
        };
        format!(
            "| {} | {} | {}{whole} |{skip}",
            row.name, row.passage, row.points
        )
    });
    let rows: Vec<String> = rows.collect();
    let rows = rows.join("\n");
    let mut text = if has_column {
        format!(
            "| Criterion | Rules | Points | Can be skipped |\n|---|---|---|---|\n{rows}\n\n\
             Where the last column says yes, skipping the feature costs only that row's points."
        )
    } else if features.criteria.is_empty() {
        format!("| Criterion | Rules | Points |\n|---|---|---|\n{rows}")
    } else {
        format!(
            "| Criterion | Rules | Points |\n|---|---|---|\n{rows}\n\n\
             Do not skip any of these features, because each can cost more than its own points."
        )
    };
    text += &format!("\n\nYou pass with {} of 100 points", spec.passing_score);

    let rules = spec.essential_rules.iter();
    let (waived, essential): (Vec<_>, Vec<_>) = rules.partition(|rule| spec.waives(rule));
    if essential.is_empty() {
        text.push('.');
    } else {
        text += ", and with none of these rules broken:\n\n";
        text += &list_of_rules(&essential);
        if let Some(cap) = spec.essential_cap {
            text += &format!("\n\nIf you break one of them, you get at most {cap} of 100 points.");
        }
    }
    if !waived.is_empty() {
        text += "\n\nThese rules are not essential in your class, even where this handout says \
                 that they are:\n\n";
        text += &list_of_rules(&waived);
    }
    text
}

/// Returns the paragraphs that follow the points in a class that assesses more than the tests.
pub(crate) fn besides_tests(besides: &BesidesTests) -> String {
    let mut paragraphs = Vec::new();
    if !besides.by_hand.is_empty() {
        let share = 100
            - besides
                .by_hand
                .iter()
                .map(|(_, points)| points)
                .sum::<u32>();
        let mut table =
            format!("| Part of your grade | Points |\n|---|---|\n| the tests above | {share} |");
        for (name, points) in &besides.by_hand {
            table += &format!("\n| {}, marked by hand | {points} |", escape(name));
        }
        let text = format!(
            "**In your class, the tests give {share} of the 100 points**, so their score is scaled \
             to that. The pass mark, the cap for an essential rule and any late penalty apply to \
             the sum."
        );
        let documents = "To hand in a document, save it as a new file in this exercise's folder, \
                         such as `DESIGN.md`. It has the same deadline as your code.";
        paragraphs.extend([item("", &text), table, item("", documents)]);
    }
    for (name, cap) in &besides.checks {
        let otherwise = match cap {
            0 => "this exercise counts as 0".to_owned(),
            cap => format!("you get at most {cap} of 100 points"),
        };
        let text = format!(
            "**You must also pass a check ({}).** If you fail or miss it, {otherwise}.",
            escape(name)
        );
        paragraphs.push(item("", &text));
    }
    paragraphs.iter().flat_map(|text| ["\n\n", text]).collect()
}

/// Keeps an instructor's `text` from being read as Markdown.
fn escape(text: &str) -> String {
    let mut escaped = String::new();
    for character in text.chars() {
        if "\\`*_[]<>|&~$".contains(character) {
            escaped.push('\\');
        }
        escaped.push(character);
    }
    escaped
}

fn list_of_rules(rules: &[&EssentialRule]) -> String {
    let items: Vec<String> = rules.iter().map(|rule| item("- ", &rule.rule)).collect();
    items.join("\n")
}

/// The questions with their choices; the answers are there, but folded away.
fn quiz(spec: &Spec) -> String {
    let questions = spec.quiz.iter().enumerate().map(|(at, question)| {
        let choices = question.choices.iter().zip('A'..);
        let choices: Vec<String> = choices
            .map(|(choice, letter)| item("- ", &format!("{letter}) {choice}")))
            .collect();
        let asked = item("", &format!("**{}.** {}", at + 1, question.question));
        format!("{asked}\n\n{}\n", choices.join("\n"))
    });
    let answers = spec.quiz.iter().enumerate().map(|(at, question)| {
        let letter = ('A'..).nth(question.answer).unwrap_or('?');
        item(
            &format!("{}. ", at + 1),
            &format!("**{letter}.** {}", question.explanation),
        )
    });
    let questions: Vec<String> = questions.collect();
    let answers: Vec<String> = answers.collect();
    format!(
        "{}\n<details>\n<summary>Answers</summary>\n\n{}\n\n</details>",
        questions.join("\n"),
        answers.join("\n")
    )
}

fn recap(spec: &Spec) -> String {
    let rules = spec.criteria.iter();
    let rules: Vec<String> = rules
        .map(|row| item("- ", &format!("**{}**: {}", row.name, row.expect)))
        .collect();
    rules.join("\n")
}

/// Wraps a list item that starts with `sign`, or a paragraph if `sign` is empty.
fn item(sign: &str, text: &str) -> String {
    let indent = " ".repeat(sign.len());
    let lines = fill(text.split_whitespace(), WIDTH - sign.len());
    format!("{sign}{}", lines.join(&format!("\n{indent}")))
}

#[cfg(test)]
mod tests {
    use course::Features;
    use test_support::fixtures::quorum_spec;

    use super::part;

    fn of(kind: &str) -> String {
        part(kind, &quorum_spec(), None, &Features::default()).unwrap()
    }

    #[test]
    fn the_facts_of_a_placed_exercise_have_hours_and_links_and_no_codes() {
        let place = r#"{"id": "", "crate": "", "title": "", "part": "Votes",
            "hours": [2, 4], "prerequisites": ["a"]}"#;
        let expected = "| | |\n|---|---|\n| **Part** | Votes (elective) |\n| **Concept** | \
                        Majorities |\n| **Difficulty** | 1/10 |\n| **Time** | 2 to 4 hours \
                        (estimated) |\n| **Prerequisite** | [a](../a/README.md) |\n| \
                        **Background** | Integers |\n| **Complexity** | time O(1); memory O(1) |";
        assert_eq!(
            super::facts_in_a_part(&quorum_spec(), &serde_json::from_str(place).unwrap()),
            expected
        );
    }

    #[test]
    fn each_part_says_what_the_spec_says() {
        assert!(of("facts").contains("| **Duration** | 10 min |"));
        let points = of("points");
        assert!(
            points.contains("| decisions | 1.3 Decisions | 40 |"),
            "{points}"
        );
        assert!(
            points.ends_with("You pass with 70 of 100 points."),
            "{points}"
        );
        assert!(of("recap").contains("- **decisions**: A majority decides, and nothing less."));
    }

    #[test]
    fn the_answers_of_the_quiz_are_folded_away() {
        let quiz = of("quiz");
        let (asked, answers) = quiz.split_once("<details>").unwrap();
        assert!(asked.contains("- B) Three"), "{quiz}");
        assert!(!asked.contains("may stand against"), "{quiz}");
        assert!(
            answers.contains("1. **B.** Two of four may stand"),
            "{quiz}"
        );
    }
}
