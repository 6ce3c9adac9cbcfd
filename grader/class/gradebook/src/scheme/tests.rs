use std::path::Path;

use super::resolve::Curriculum;
use super::{Exact, Mark, Score, Weighting};
use crate::{Directory, Rules};

/// Resolves `text` in a course with the exercises `a` to `e`, whose plan has `a` for one week and
/// `b` for two.
fn resolved<T>(text: &str, read: impl FnOnce(&Weighting<'_>) -> T) -> Result<T, String> {
    let rules = Rules::parse(text, Path::new("class.toml")).map_err(|error| error.to_string())?;
    let curriculum = Curriculum {
        exercises: vec!["a", "b", "c", "d", "e"],
        plans: vec![("short", vec![("a", 1), ("b", 2)])],
    };
    Ok(read(&rules.scheme().unwrap().resolve_in(&curriculum)?))
}

/// Computes a mark from the `scores` in the exercises `a`, `b` and so on. A score is a percentage,
/// `-` for missing, `x` for excused, `?` for open, or `~` and a provisional percentage.
fn mark(text: &str, scores: &str) -> Mark {
    let scores: Vec<&str> = scores.split(' ').collect();
    let score = |name: &str| match scores[usize::from(name.as_bytes()[0] - b'a')] {
        "-" => Score::Missing,
        "x" => Score::Excused,
        "?" => Score::Open,
        percent => match percent.strip_prefix('~') {
            Some(percent) => Score::Provisional(Exact::parse(percent).unwrap()),
            None => Score::Earned(Exact::parse(percent).unwrap()),
        },
    };
    resolved(text, |weighting| weighting.mark(score)).unwrap()
}

/// A scheme with these settings and groups.
fn scheme(settings: &str, groups: &[&str]) -> String {
    format!(
        "[final]\n{settings}\ngroups = [{{ {} }}]",
        groups.join(" }, { ")
    )
}

/// The rounded mark of a scheme with one group, and the places of the dropped items.
fn of_group(group: &str, scores: &str) -> (String, Vec<usize>) {
    let mut mark = mark(&scheme("", &[&format!("name = 'labs', {group}")]), scores);
    (
        mark.rounded.unwrap().to_string(),
        mark.groups.remove(0).dropped,
    )
}

#[test]
fn missing_counts_as_zero_and_excused_uses_up_no_drop() {
    let group = "items = ['a', 'b', 'c', 'd'], drop-lowest = 1";
    for (scores, expected, dropped) in [
        ("90 60 0 -", "50", vec![3]),
        ("90 60 - 0", "50", vec![2]),
        ("90 60 - -", "50", vec![3]),
        ("90 60 x -", "75", vec![3]),
        ("90 60 x 30", "75", vec![3]),
        ("70 70 70 70", "70", vec![3]),
        // The last item is never dropped.
        ("x 60 x x", "60", vec![]),
    ] {
        assert_eq!(
            of_group(group, scores),
            (expected.into(), dropped),
            "{scores}"
        );
    }
}

#[test]
fn an_excuse_lowers_the_number_of_electives_that_count() {
    let group = "items = ['a', 'b', 'c', 'd'], best = 2";
    assert_eq!(of_group(group, "80 - - -").0, "40");
    assert_eq!(of_group(group, "80 x - -").0, "80");
    assert_eq!(of_group(group, "80 20 90 -").0, "85");
}

#[test]
fn a_plan_weighs_an_exercise_by_its_weeks_unless_the_scheme_says_otherwise() {
    assert_eq!(of_group("plan = 'short'", "30 90").0, "70");
    assert_eq!(
        of_group("plan = 'short', items = ['c']", "30 90 10").0,
        "55"
    );
    assert_eq!(
        of_group("plan = 'short', weights = { b = 0.5 }", "30 90").0,
        "50"
    );
}

#[test]
fn no_other_choice_of_dropped_items_gives_a_better_mark() {
    const WEIGHTS: [usize; 4] = [1, 7, 2, 4];
    for kept in 1..=4 {
        let group = format!(
            "name = 'labs', items = ['a', 'b', 'c', 'd'], weights = {{ b = 7, c = 2, d = 4 }}, \
             best = {kept}"
        );
        for case in 0..256 {
            let scores = [0, 2, 4, 6].map(|shift| [0, 50, 60, 100][case >> shift & 3]);
            let choices = (0..16_u32).filter(|choice| choice.count_ones() == kept);
            let averages = choices.map(|choice| {
                let chosen = (0..4).filter(|at| choice >> at & 1 == 1);
                let points: usize = chosen.clone().map(|at| scores[at] * WEIGHTS[at]).sum();
                Exact::from(points) / chosen.map(|at| WEIGHTS[at]).sum::<usize>().into()
            });
            let scores = scores.map(|score| score.to_string()).join(" ");
            let found = mark(&scheme("", &[&group]), &scores).exact;
            assert_eq!(found, averages.max(), "best {kept} of {scores}");
        }
    }
}

const GROUPS: [&str; 3] = [
    "items = ['a'], weight = 10",
    "items = ['b'], weight = 20",
    "items = ['c'], weight = 70, at-least = 50",
];

fn graded(settings: &str, scores: &str) -> String {
    let settings = format!("letters = {{ A = 90, B = 80, F = 0 }}\n{settings}");
    let mark = mark(&scheme(&settings, &GROUPS), scores);
    let letter = mark.letter.unwrap_or_else(|| "none".to_owned());
    format!("{} {letter}", mark.rounded.unwrap_or_default())
}

#[test]
fn a_mark_is_rounded_once_and_its_letter_is_that_of_the_rounded_mark() {
    assert_eq!(graded("", "80.7 79.3 80.1"), "80 B");
    assert_eq!(graded("", "80.69 79.3 80.1"), "79.99 F");
    let whole = "step = 1\nrounding = 'nearest'";
    assert_eq!(graded(whole, "89.5 89.5 89.5"), "90 A");
    // Rounded to a tenth first, this would be 89.5, and then 90.
    assert_eq!(graded(whole, "89.49 89.5 89.5"), "89 B");
    assert_eq!(
        graded("step = 0.5\nrounding = 'up'", "89.51 89.5 89.5"),
        "90 A"
    );
    assert_eq!(graded("maximum = 120\nstep = 1", "75 75 75"), "90 A");
}

#[test]
fn a_group_without_a_result_passes_its_weight_on() {
    assert_eq!(graded("", "100 85 x"), "90 A");
    assert_eq!(graded("", "100 85 ?"), "90 none");
    let nothing = mark(&scheme("letters.F = 0", &GROUPS), "x x x");
    assert_eq!((nothing.rounded, nothing.is_final), (None, false));
}

#[test]
fn a_group_below_its_minimum_gives_the_lowest_letter() {
    let settings = "letters = { pass = 50, fail = 0 }";
    let letter = |scores| mark(&scheme(settings, &GROUPS), scores).letter.unwrap();
    assert_eq!(letter("100 100 50"), "pass");
    assert_eq!(letter("100 100 49.99"), "fail");
}

#[test]
fn the_platform_gets_a_mark_that_has_the_students_letter() {
    for (settings, scores, expected) in [
        ("letters = { A = 90, D = 60, F = 0 }", "100 100 50", "65"),
        ("letters = { A = 90, D = 60, F = 0 }", "100 100 49", "59"),
        ("letters = { A = 90, D = 60, F = 0 }", "100 100 10", "37"),
        (
            "letters = { pass = 5.5, fail = 0 }\nmaximum = 10\nstep = 0.5",
            "100 100 49",
            "5",
        ),
        ("letters = { pass = 0.5, fail = 0 }", "100 100 49", "0"),
    ] {
        let mark = mark(&scheme(settings, &GROUPS), scores);
        assert_eq!(
            mark.for_platform.unwrap().to_string(),
            expected,
            "{settings}: {scores}"
        );
    }
}

#[test]
fn a_provisional_result_counts_so_far_and_fails_no_student() {
    assert_eq!(graded("", "100 100 ~40"), "58 none");
    let mark = mark(&scheme("letters.F = 0", &GROUPS), "100 100 ~40");
    assert!(!mark.is_final && !mark.groups[2].is_failed);
    assert_eq!(mark.for_platform, None);
}

#[test]
fn a_bonus_comes_on_top_and_never_lowers_a_mark() {
    let bonus = "name = 'extra', items = ['d', 'e'], weight = 5, bonus = true";
    let groups = [&GROUPS[..], &[bonus]].concat();
    for (settings, scores, expected) in [
        ("", "80 80 80 - -", "80 B"),
        ("", "80 80 80 x x", "80 B"),
        ("", "78 78 78 80 -", "80 B"),
        ("", "80 80 80 100 100", "85 B"),
        // It adds no more than its weight, also where another group passes its own on.
        ("", "80 80 80 150 100", "85 B"),
        ("", "80 80 x 100 100", "85 B"),
        ("", "98 98 98 100 100", "100 A"),
        ("maximum = 200", "40 40 60 100 100", "118 A"),
        // It does not help over a group's minimum.
        ("", "100 100 49 100 100", "69.3 F"),
        ("bonus-needs = 80", "79 79 79 100 100", "79 D"),
        ("bonus-needs = 80", "80 80 80 100 100", "85 B"),
        ("", "80 80 80 ? -", "80 none"),
        ("", "x x x 100 100", "0 none"),
    ] {
        let settings = format!("letters = {{ A = 90, B = 80, D = 60, F = 0 }}\n{settings}");
        let mark = mark(&scheme(&settings, &groups), scores);
        let letter = mark.letter.unwrap_or_else(|| "none".to_owned());
        let found = format!("{} {letter}", mark.rounded.unwrap_or_default());
        assert_eq!(found, expected, "{settings}: {scores}");
    }
}

#[test]
fn an_invalid_scheme_is_refused_with_the_cause() {
    let one = "items = ['a']";
    let exam = "columns.exam.maximum = 60";
    let cases: &[(&str, &[&str], &str)] = &[
        (exam, &["items = ['exma']"], "the nearest name is `exam`"),
        (exam, &[one], "`exam` is in no group"),
        ("columns.a.maximum = 60", &[one], "the name of an exercise"),
        (
            "columns.exam.maximum = 0",
            &["items = ['exam']"],
            "`maximum = 0`",
        ),
        ("", &["plan = 'shrot'"], "the nearest name is `short`"),
        ("", &["plan = 'short'", one], "`a` is in the groups twice"),
        (
            "",
            &["plan = 'short', weights = { c = 2 }"],
            "not one of its items",
        ),
        ("", &["plan = 'short', weights = { a = 0 }"], "the weight 0"),
        ("", &["plan = 'short', best = 3"], "number of its items, 2"),
        ("", &["plan = 'short', best = 0"], "from 1"),
        ("", &["plan = 'short', drop-lowest = 2"], "less than"),
        (
            "",
            &["plan = 'short', drop-lowest = 1, best = 1"],
            "keep one",
        ),
        ("", &["plan = 'short', drop = 1"], "unknown field `drop`"),
        ("", &["plan = 'short', at-least = 50"], "add `letters`"),
        ("", &["plan = 'short', name = 'a'"], "rename it"),
        ("", &["name = 'labs'"], "is empty"),
        ("", &["items = ['a', 'b']"], "has no name"),
        ("", &GROUPS[..2], "add up to 30"),
        ("", &[GROUPS[1], one], "only some groups"),
        ("", &["items = ['a'], weight = -5"], "expected 0 or more"),
        ("", &["items = ['a'], weight = nan"], "expected 0 or more"),
        (
            "",
            &[one, "items = ['b'], bonus = true"],
            "without a `weight`",
        ),
        (
            "",
            &["items = ['b'], bonus = true, weight = 5"],
            "all groups have `bonus = true`",
        ),
        (
            "letters.F = 0",
            &[one, "items = ['b'], bonus = true, weight = 5, at-least = 1"],
            "cannot be required",
        ),
        (
            "maximum = 20\nbonus-needs = 50",
            &[one],
            "`bonus-needs` in [final] is 50",
        ),
        ("step = 0.001", &[one], "two decimals"),
        ("step = 3", &[one], "a multiple of the step"),
        ("letters = { A = 90 }", &[one], "below 90 have no letter"),
        ("letters = { A = 0, B = 0 }", &[one], "both begin at 0"),
        (
            "maximum = 20\nletters = { A = 90, F = 0 }",
            &[one],
            "highest mark is 20",
        ),
        (
            "excused = [{ student = 'ada', from = ['b'] }]",
            &[one],
            "the excuse for `ada` names `b`",
        ),
    ];
    for (settings, groups, expected) in cases {
        let error = resolved(&scheme(settings, groups), |_| ()).unwrap_err();
        assert!(error.contains(expected), "expected `{expected}`: {error}");
    }
}

#[test]
fn the_example_in_the_manual_holds_for_the_course_and_each_plan_has_weights() {
    let course = course::Course::find(Path::new(env!("CARGO_MANIFEST_DIR"))).unwrap();
    let weights = |text: &str| -> Vec<String> {
        let rules = Rules::parse(text, Path::new("class.toml")).unwrap();
        let weighting = rules.scheme().unwrap().resolve(&course).unwrap();
        assert_eq!(weighting.ineffective_settings(&Directory::new(&[])), []);
        let heavy = weighting.items().filter(|item| item.weight != 1.into());
        heavy
            .map(|item| format!("{} {}", item.name, item.weight))
            .collect()
    };
    let plan = |name: &str| weights(&scheme("", &[&format!("plan = '{name}'")]));
    assert_eq!(plan("6-weeks"), ["raft-core 2"]);
    assert_eq!(plan("14-weeks"), ["raft-core 2", "raft-node 3"]);
    assert_eq!(plan("core"), plan("14-weeks"));
    let manual = include_str!("../../../../../docs/reference/final-marks.md");
    let (_, rest) = manual.split_once("```toml\n").unwrap();
    let (example, _) = rest.split_once("```").unwrap();
    assert_eq!(weights(example), ["raft-core 2", "gossip-mesh 1.5"]);
}

#[test]
fn a_setting_that_affects_no_mark_is_reported() {
    let one = "items = ['a']";
    let cases: &[(&str, &[&str], &str)] = &[
        ("bonus-needs = 50", &[one], "`bonus-needs`"),
        (
            "step = 10\nletters = { A = 90, B = 85, F = 0 }",
            &[one],
            "letter `B`",
        ),
        ("", &["items = ['a'], weights.a = 60"], "`weights`"),
        ("", &["plan = 'short', best = 2"], "`best`"),
        (
            "bonus-needs = 100",
            &[one, "items = ['b'], bonus = true, weight = 5"],
            "can add nothing",
        ),
        (
            "letters = { P = 50, F = 0 }",
            &["items = ['a'], at-least = 40"],
            "lowest letter anyway",
        ),
        ("letters.F = 0", &["items = ['a'], at-least = 0"], "raise"),
        (
            "letters.F = 0",
            &["items = ['a'], at-least = 5"],
            "no other",
        ),
        (
            "excused = [{ student = 'ada', from = [] }]",
            &[one],
            "empty",
        ),
        (
            "columns.quiz = { maximum = 5, blank-is-missing = true }",
            &[one, "items = ['quiz'], bonus = true, weight = 5"],
            "`blank-is-missing`",
        ),
    ];
    for (settings, groups, expected) in cases {
        let text = scheme(settings, groups);
        let found = resolved(&text, |weighting| {
            weighting.ineffective_settings(&Directory::new(&[]))
        })
        .unwrap();
        assert_eq!(found.len(), 1, "{text}\n{found:?}");
        assert!(found[0].to_string().contains(expected), "{found:?}");
    }
}
