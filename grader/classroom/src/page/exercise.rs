//! How the class did in each exercise.

use maud::{Markup, html};

use super::chart;
use super::format::{count, duration, number, percent};
use super::overview::{Criterion, Exercise, Overview, Places, Test, report_anchor};
use super::stats::{mean, median};
use super::text;

/// So many of the hardest criteria are shown at once.
const HARDEST: usize = 5;

/// Each exercise in full; without `places`, nobody is named.
pub(super) fn sections(
    overview: &Overview,
    mistakes: &[Markup],
    places: Option<&Places<'_>>,
) -> Markup {
    html! {
        section #exercises {
            h2 { "Exercises" }
            @if overview.exercises.is_empty() { p { "No exercise has been graded yet." } }
            @for (at, exercise) in overview.exercises.iter().enumerate() {
                (in_full(exercise, at, mistakes.get(at), places))
            }
        }
    }
}

/// What is said of all hand-ins of an exercise.
struct Figures {
    hand_ins: usize,
    passed: usize,
    median: Option<f64>,
    mean: Option<f64>,
    seconds: f64,
}

impl Figures {
    fn of(exercise: &Exercise) -> Self {
        let hand_ins = &exercise.hand_ins;
        let points: Vec<f64> = hand_ins.iter().filter_map(|it| it.points).collect();
        Self {
            hand_ins: hand_ins.len(),
            passed: hand_ins.iter().filter(|it| it.passed).count(),
            mean: mean(&points),
            median: median(points),
            seconds: hand_ins.iter().map(|it| it.seconds).sum(),
        }
    }
}

fn or_dash(value: Option<f64>) -> String {
    // One decimal is as exact as many numbers together are.
    value.map_or("–".to_owned(), |value| {
        number((value * 10.0).round() / 10.0)
    })
}

/// One line for each exercise.
pub(super) fn table(overview: &Overview) -> Markup {
    html! {
        div.wide tabindex="0" { table {
            thead { tr {
                th scope="col" { "Exercise" }
                th.number scope="col" { "Submissions" }
                th.number scope="col" { "Passed" }
                th.number scope="col" { "Median" }
                th.number scope="col" { "Average" }
                th.number scope="col" { "To pass" }
                th.number scope="col" { "Grading time" }
            } }
            tbody { @for (at, exercise) in overview.exercises.iter().enumerate() {
                @let figures = Figures::of(exercise);
                tr {
                    th scope="row" { a href={ "#e" (at) } { (short_title(exercise)) } }
                    td.number { (figures.hand_ins) }
                    td.number {
                        (bar(figures.passed as f64 / figures.hand_ins.max(1) as f64)) " "
                        (percent(figures.passed as f64, figures.hand_ins as f64))
                    }
                    td.number { (or_dash(figures.median)) }
                    td.number { (or_dash(figures.mean)) }
                    td.number { (number(exercise.scale.passing)) " of " (number(exercise.scale.maximum)) }
                    td.number { (duration(figures.seconds)) }
                }
            } }
        } }
    }
}

/// The title without what follows its colon.
fn short_title(exercise: &Exercise) -> String {
    let title = exercise.title.split(": ").next().unwrap_or_default();
    text(&format!("{} {title}", exercise.id))
}

/// A part of a whole as a little bar; the number stands beside it.
fn bar(part: f64) -> Markup {
    html! {
        svg.part viewBox="0 0 100 10" preserveAspectRatio="none" aria-hidden="true" {
            rect.all width="100" height="10" {}
            rect width=(number((100.0 * part).clamp(0.0, 100.0))) height="10" {}
        }
    }
}

fn title(exercise: &Exercise) -> String {
    text(&format!("{} {}", exercise.id, exercise.title))
}

fn in_full(
    exercise: &Exercise,
    at: usize,
    mistakes: Option<&Markup>,
    places: Option<&Places<'_>>,
) -> Markup {
    let figures = Figures::of(exercise);
    html! {
        section.exercise id={ "e" (at) } {
            h3 { (title(exercise)) }
            p {
                strong { (figures.passed) " of " (count(figures.hand_ins, "hand-in", "hand-ins")) " passed" }
                " (" (percent(figures.passed as f64, figures.hand_ins as f64)) "). Median "
                (or_dash(figures.median)) ", average " (or_dash(figures.mean)) " of "
                (number(exercise.scale.maximum)) " points."
            }
            div.columns {
                figure {
                    (chart::distribution(&exercise.hand_ins, exercise.scale))
                    figcaption.quiet {
                        span.key.passed aria-hidden="true" {} " passed (filled) "
                        span.key.others aria-hidden="true" {} " not passed (outlined)"
                    }
                }
                (hardest(&exercise.criteria))
            }
            @if let Some(mistakes) = mistakes { (mistakes) }
            (never_passed(&exercise.tests))
            p.quiet { (cost(exercise, at, places, &figures)) }
        }
    }
}

/// The criteria in which the class lost the largest part of the points, the hardest first.
fn hardest(criteria: &[Criterion]) -> Markup {
    let share = |it: &Criterion| {
        if it.maximum > 0.0 {
            it.average / it.maximum
        } else {
            1.0
        }
    };
    let mut sorted: Vec<&Criterion> = criteria.iter().filter(|it| it.graded > 0).collect();
    sorted.sort_by(|one, other| share(one).total_cmp(&share(other)));
    let (first, others) = sorted.split_at(sorted.len().min(HARDEST));
    let rows = |criteria: &[&Criterion]| {
        html! {
                    div.wide tabindex="0" { table {
                        thead { tr {
                            th scope="col" { "Criterion" }
                            th scope="col" { "Average" }
                            th.number scope="col" { "Full marks" }
                        } }
                        tbody { @for it in criteria { tr {
                            th scope="row" { (text(&it.name)) }
                            td {
        (bar(share(it))) " " span { (or_dash(Some(it.average))) " of " (number(it.maximum)) }
                            }
                            td.number { (it.full) " of " (it.graded) }
                        } } }
                    } }
                }
    };
    html! {
        @if !first.is_empty() {
            div {
                h4 { "Hardest criteria" }
                (rows(first))
                @if !others.is_empty() {
                    details {
                        summary { (count(others.len(), "easier criterion", "easier criteria")) }
                        (rows(others))
                    }
                }
            }
        }
    }
}

/// Where a whole class fails, the student is seldom to blame.
fn never_passed(tests: &[Test]) -> Markup {
    let tests: Vec<&Test> = tests
        .iter()
        .filter(|it| it.ran > 0 && it.passed == 0)
        .collect();
    html! {
        @if !tests.is_empty() {
            div.group {
                h4 { "Tests that no submission passes" }
                p { "If the whole class fails a test, the handout or the test may be at fault. Check both." }
                ul { @for it in tests {
                    li {
                        (text(&grader::report::sentence(&it.name)))
                        span.quiet { " (" (text(&it.criterion)) ", ran for " (it.ran) ")" }
                    }
                } }
            }
        }
    }
}

fn cost(exercise: &Exercise, at: usize, places: Option<&Places<'_>>, figures: &Figures) -> Markup {
    let slowest = exercise
        .hand_ins
        .iter()
        .max_by(|one, other| one.seconds.total_cmp(&other.seconds));
    html! {
        @if let Some(graded) = &exercise.graded_at { "Graded " (text(graded)) ". " }
        @if let Some(slowest) = slowest {
            "Grading took " (duration(figures.seconds)) " in total, "
            (duration(figures.seconds / figures.hand_ins as f64)) " on average, and at most "
            (duration(slowest.seconds))
            @if let Some((student, name)) = places.map(|places| places.student(&slowest.student)) {
                ", for " a href={ "#" (report_anchor(student, at)) } { (text(name)) }
            }
            "."
        }
    }
}
