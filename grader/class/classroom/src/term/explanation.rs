//! Explains a final mark in enough detail for the student to check it.

use gradebook::scheme::{Exact, Group, GroupResult, Item, Rounding, Score, Weighting};

use super::{Cell, Row};

/// States the mark, and then each group with its items.
pub(super) fn explain(row: &Row, weighting: &Weighting<'_>) -> String {
    let groups = weighting.groups.iter().zip(&row.mark.groups);
    let groups = groups.map(|(group, result)| explain_group(row, weighting, group, result));
    let sentences: Vec<String> = [explain_total(row, weighting)]
        .into_iter()
        .chain(groups)
        .collect();
    sentences.join(" ")
}

/// The word for a cell without a number.
pub(super) fn word(score: &Score) -> &'static str {
    match score {
        Score::Missing => "missing",
        Score::Excused => "excused",
        _ => "not graded yet",
    }
}

fn explain_total(row: &Row, weighting: &Weighting<'_>) -> String {
    let mark = &row.mark;
    let scheme = weighting.scheme;
    let Some((exact, rounded)) = mark.exact.as_ref().zip(mark.rounded.as_ref()) else {
        return "No mark, since nothing counts so far.".to_owned();
    };
    let label = if mark.is_final {
        "Mark"
    } else {
        "No final mark yet. So far"
    };
    let rounding = match scheme.rounding {
        _ if !mark.surplus.is_zero() => {
            format!(
                " ({} with bonus points, but no mark is higher)",
                exact + &mark.surplus
            )
        }
        _ if exact == rounded => String::new(),
        Rounding::Down => format!(" ({exact} rounded down)"),
        Rounding::Up => format!(" ({exact} rounded up)"),
        _ => format!(" ({exact} rounded)"),
    };
    let letter = mark
        .letter
        .as_ref()
        .map_or(String::new(), |letter| format!(", grade {letter}"));
    let mut text = format!(
        "{label}: {rounded} of {}{rounding}{letter}.",
        scheme.maximum
    );
    if let Some(lowered) = row.lowered_mark() {
        text += &format!(" The platform shows {lowered}, which has the same grade.");
    }
    text
}

fn explain_group(
    row: &Row,
    weighting: &Weighting<'_>,
    group: &Group,
    result: &GroupResult,
) -> String {
    let items = group.items.iter().enumerate().map(|(index, item)| {
        let text = explain_item(
            item,
            &row.cells[&item.name],
            weighting,
            result.dropped.contains(&index),
        );
        if group.is_named_after_its_only_item() {
            text
        } else {
            format!("{} {text}", item.name)
        }
    });
    let name = &group.name;
    let items = items.collect::<Vec<_>>().join(", ");
    let Some(percent) = &result.percent else {
        let is_open = group
            .items
            .iter()
            .any(|it| row.cells[&it.name].score.is_open());
        let state = if is_open {
            "has no result yet"
        } else {
            "does not count"
        };
        return format!("{name} {state}: {items}.");
    };
    if group.is_bonus {
        let needs = &weighting.scheme.bonus_needs;
        if result.share.is_zero() {
            return format!(
                "{name} does not count, since a bonus needs a mark of {needs} without it: {items}."
            );
        }
        let most = &result.share * &weighting.scheme.maximum / Exact::hundred();
        let added = &most * percent / Exact::hundred();
        return format!(
            "{name} adds {added} of at most {most} to the mark, with {percent}%: {items}."
        );
    }
    let sentence = format!(
        "{name} is {}% of the mark, with {percent}%: {items}.",
        result.share
    );
    match &group.at_least {
        Some(least) if result.is_failed => {
            format!("{sentence} That is below the required {least}%, which gives the lowest grade.")
        }
        _ => sentence,
    }
}

fn explain_item(item: &Item, cell: &Cell, weighting: &Weighting<'_>, is_dropped: bool) -> String {
    let column = weighting.scheme.columns.get(&item.name);
    let value = match (&cell.score, cell.points.as_ref().zip(column)) {
        (_, Some((points, column))) => format!("{points} of {}", column.maximum),
        (Score::Earned(percent) | Score::Provisional(percent), _) => percent.to_string(),
        (score, _) => word(score).to_owned(),
    };
    let mut remarks = cell.remarks.clone();
    if is_dropped {
        remarks.push("dropped".to_owned());
    } else if matches!(
        cell.score,
        Score::Earned(_) | Score::Provisional(_) | Score::Missing
    ) {
        if cell.score == Score::Missing {
            remarks.push("counts as 0".to_owned());
        }
        if item.weight != Exact::from(1) {
            remarks.push(format!("weight {}", item.weight));
        }
    }
    if remarks.is_empty() {
        value
    } else {
        format!("{value} ({})", remarks.join("; "))
    }
}
