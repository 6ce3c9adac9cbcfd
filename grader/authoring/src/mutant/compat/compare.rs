//! Whether a mutated item differs from the reference exactly where its markers say so.
//!
//! The mutant's unmarked lines must repeat the reference in order, token by token, and there must
//! be a marker wherever they skip some of it. Line breaks are ignored. Any alignment that satisfies
//! this rule is accepted, so an author need not guess which of three `}` a diff considers new.

use std::collections::BTreeSet;

use similar::{Algorithm, DiffOp, capture_diff_slices};

use super::lines::{CodeLine, CodeToken, Element};

/// One place that breaks the rule.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Difference {
    /// The line in the mutant's file.
    pub(super) line: usize,
    /// What differs.
    pub(super) message: String,
    /// How to fix the problem.
    pub(super) remedy: String,
}

/// Where the reference defines the item that is being compared.
#[derive(Clone, Copy)]
pub(super) struct Origin<'a> {
    pub(super) file: &'a str,
    pub(super) line: usize,
}

#[derive(Debug)]
pub(super) struct Comparison {
    /// Whether the mutant's code differs from the reference's.
    pub(super) changed: bool,
    /// What breaks the rule; empty if nothing does.
    pub(super) differences: Vec<Difference>,
}

/// Compares the lines of one item. `origin` is `None` for an item that the mutant adds.
pub(super) fn compare(
    reference: &[CodeLine],
    mutant: &[Element],
    origin: Option<Origin<'_>>,
    end_line: usize,
) -> Comparison {
    let tokens: Vec<&CodeToken> = reference.iter().flat_map(|line| &line.tokens).collect();
    let code: Vec<&str> = reference.iter().flat_map(CodeLine::code).collect();
    let changed = code != code_of(mutant).flat_map(CodeLine::code).collect::<Vec<_>>();
    let differences = if follows(&tokens, mutant) {
        superfluous_markers(&tokens, mutant)
    } else {
        unmarked_changes(reference, mutant, origin, end_line)
    };
    Comparison {
        changed,
        differences,
    }
}

fn code_of(elements: &[Element]) -> impl Iterator<Item = &CodeLine> {
    elements.iter().filter_map(|element| match element {
        Element::Code(line, _) => Some(line),
        Element::Marker(_) => None,
    })
}

/// Whether any alignment satisfies the rule. Each state holds the number of reference tokens
/// consumed, and whether a marker has appeared since the last of them.
fn follows(reference: &[&CodeToken], mutant: &[Element]) -> bool {
    let mut states = BTreeSet::from([(0_usize, false)]);
    let mut after_marked = false;
    for element in mutant {
        let mut next = BTreeSet::new();
        match element {
            Element::Marker(_) | Element::Code(_, true) => {
                next.extend(states.iter().map(|(used, _)| (*used, true)));
                after_marked = true;
            }
            Element::Code(line, false) => {
                // A closing bracket right after a marked line needs no marker of its own.
                let may_be_new = after_marked && !line.words;
                for (used, may_skip) in states {
                    let last = if may_skip { reference.len() } else { used };
                    let ends =
                        (used..=last).filter_map(|from| end_of(reference, from, &line.tokens));
                    next.extend(ends.map(|end| (end, false)));
                    if may_be_new && may_skip {
                        next.insert((used, true));
                    }
                }
                after_marked = may_be_new;
            }
        }
        states = next;
    }
    let is_end = |used: usize| reference[used..].iter().all(|token| token.optional);
    states
        .into_iter()
        .any(|(used, may_skip)| may_skip || is_end(used))
}

/// Matches `line` against the reference from token `at`, and returns where the match ends.
fn end_of(reference: &[&CodeToken], mut at: usize, line: &[CodeToken]) -> Option<usize> {
    for token in line {
        while let Some(theirs) = reference.get(at)
            && theirs.optional
            && theirs.text != token.text
        {
            at += 1;
        }
        match reference.get(at) {
            Some(theirs) if theirs.text == token.text => at += 1,
            _ if token.optional => {}
            _ => return None,
        }
    }
    Some(at)
}

/// Finds unnecessary markers at the start or end of a run of marked lines.
fn superfluous_markers(reference: &[&CodeToken], mutant: &[Element]) -> Vec<Difference> {
    let mut differences = Vec::new();
    for (index, element) in mutant.iter().enumerate() {
        let in_run = |other: Option<usize>| {
            other
                .and_then(|other| mutant.get(other))
                .is_some_and(is_marker_or_marked)
        };
        let before = in_run(index.checked_sub(1));
        let after = in_run(Some(index + 1));
        let without = match element {
            Element::Code(_, false) => continue,
            // A marker next to marked lines just explains them.
            Element::Marker(_) if before || after => continue,
            Element::Code(line, true) => {
                if (before && after) || (!line.words && (before || after)) {
                    continue;
                }
                Some(Element::Code(line.clone(), false))
            }
            Element::Marker(_) => None,
        };
        let mut unmarked = mutant.to_vec();
        unmarked.splice(index..=index, without);
        if follows(reference, &unmarked) {
            differences.push(Difference {
                line: element.number(),
                message: "the marked line does not differ from the reference".to_owned(),
                remedy: "remove the marker, or make the change that it announces".to_owned(),
            });
        }
    }
    differences
}

/// Lines that differ without a marker, as a diff sees them.
fn unmarked_changes(
    reference: &[CodeLine],
    mutant: &[Element],
    origin: Option<Origin<'_>>,
    end_line: usize,
) -> Vec<Difference> {
    let old: Vec<Vec<&str>> = reference.iter().map(CodeLine::code).collect();
    let new: Vec<Vec<&str>> = code_of(mutant).map(CodeLine::code).collect();
    let positions: Vec<usize> = code_positions(mutant);
    let mut differences = Vec::new();
    for op in capture_diff_slices(Algorithm::Myers, &old, &new) {
        let removed = op.old_range();
        let added = op.new_range();
        if matches!(op, DiffOp::Equal { .. }) {
            continue;
        }
        let theirs = shown(reference.get(removed.clone()).unwrap_or_default(), origin);
        let from = positions.get(added.start).copied().unwrap_or(mutant.len());
        if added.is_empty() {
            let marked = neighbours(mutant, from).any(is_marker_or_marked);
            if !marked {
                differences.push(left_out(mutant, from, end_line, &theirs));
            }
            continue;
        }
        for position in &positions[added] {
            let Element::Code(line, false) = &mutant[*position] else {
                continue;
            };
            differences.push(Difference {
                line: line.number,
                message: if removed.is_empty() {
                    format!(
                        "`{}` is not in the reference and carries no marker",
                        line.shown
                    )
                } else {
                    format!(
                        "`{}` carries no marker and differs; the reference: {theirs}",
                        line.shown
                    )
                },
                remedy: "copy the reference's line, or end the line with `// MUTANT: why`"
                    .to_owned(),
            });
        }
    }
    if differences.is_empty() {
        let place = match origin {
            Some(Origin { file, line }) => format!("{file}:{line}"),
            None => "not in the reference".to_owned(),
        };
        differences.push(Difference {
            line: mutant.first().map_or(end_line, Element::number),
            message: format!("the unmarked lines do not follow the reference ({place})"),
            remedy: "copy the reference's item again and mark each changed line".to_owned(),
        });
    }
    differences
}

fn left_out(mutant: &[Element], at: usize, end_line: usize, theirs: &str) -> Difference {
    Difference {
        line: mutant.get(at).map_or(end_line, Element::number),
        message: format!("lines of the reference are left out above this one: {theirs}"),
        remedy: "put them back, or put a line `// MUTANT: why` in their place".to_owned(),
    }
}

fn neighbours(mutant: &[Element], at: usize) -> impl Iterator<Item = &Element> {
    let before = at.checked_sub(1).and_then(|before| mutant.get(before));
    before.into_iter().chain(mutant.get(at))
}

fn is_marker_or_marked(element: &Element) -> bool {
    matches!(element, Element::Marker(_) | Element::Code(_, true))
}

fn shown(lines: &[CodeLine], origin: Option<Origin<'_>>) -> String {
    let (Some(first), Some(origin)) = (lines.first(), origin) else {
        return String::new();
    };
    let texts: Vec<&str> = lines.iter().map(|line| line.shown.as_str()).collect();
    let file = origin.file;
    format!("`{}` ({file}:{})", texts.join(" "), first.number)
}

fn code_positions(elements: &[Element]) -> Vec<usize> {
    let code = |element: &Element| matches!(element, Element::Code(..));
    (0..elements.len())
        .filter(|index| code(&elements[*index]))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::super::lines;
    use super::{Origin, compare};
    use crate::lexed::Lexed;

    fn check(reference: &str, mutant: &str, expect: &[(usize, &str)]) {
        let old = Lexed::new(reference);
        let new = Lexed::new(mutant);
        let elements = lines::elements(&new, &(0..mutant.len()), &(1..=new.line(mutant.len())));
        let reference = lines::code_lines(&old, &(0..reference.len()));
        let origin = Origin {
            file: "src/lib.rs",
            line: 1,
        };
        let comparison = compare(&reference, &elements, Some(origin), 99);
        let found: Vec<_> = comparison
            .differences
            .iter()
            .map(|difference| (difference.line, difference.message.as_str()))
            .collect();
        assert_eq!(found.len(), expect.len(), "{found:?}");
        for ((line, message), (at, part)) in found.iter().zip(expect) {
            assert!(
                line == at && message.contains(part),
                "{line}: {message}, not {at}: {part}"
            );
        }
    }

    #[test]
    fn marked_changes_fit() {
        check("a;\nb;\nc;\n", "a;\nx; // MUTANT\nc;\n", &[]);
        check("a;\nb;\nc;\n", "a;\n// MUTANT: no b\nc;\n", &[]);
        check("a;\nb;\n", "// MUTANT: no a\nb;\n", &[]);
        check("a;\nb;\n", "a;\nb;\nx; // MUTANT: why\ny; // MUTANT\n", &[]);
    }

    #[test]
    fn a_line_left_out_beside_a_marked_one_is_covered_by_it() {
        check("a;\nb;\nc;\nd;\n", "a;\nx; // MUTANT\nd;\n", &[]);
    }

    #[test]
    fn a_block_put_around_lines_may_close_on_any_bracket() {
        check(
            "{\na;\n}\n",
            "{\nif x { // MUTANT\na;\n} // MUTANT\n}\n",
            &[],
        );
        check(
            "{\na;\n}\n",
            "{\nif x { // MUTANT\na;\n}\n} // MUTANT\n",
            &[],
        );
        check(
            "{\na;\n}\n",
            "{\nif x { // MUTANT\nreturn; // MUTANT\n}\na;\n}\n",
            &[],
        );
    }

    #[test]
    fn unmarked_changes_are_reported_with_the_reference_s_line() {
        check(
            "a;\nb;\nc;\n",
            "a;\nx;\nc;\n",
            &[(2, "the reference: `b;` (src/lib.rs:2)")],
        );
        check(
            "a;\nb;\nc;\n",
            "a;\nc;\n",
            &[(2, "left out above this one: `b;`")],
        );
        check("a;\nb;\n", "a;\n", &[(99, "left out")]);
        check("a;\nb;\n", "a;\nx;\nb;\n", &[(2, "not in the reference")]);
    }

    #[test]
    fn a_marker_elsewhere_licenses_nothing() {
        check(
            "a;\nb;\nc;\nd;\n",
            "x; // MUTANT\nb;\nd;\n",
            &[(3, "left out")],
        );
    }

    #[test]
    fn a_marker_without_a_change_is_superfluous() {
        check(
            "a;\nb;\n",
            "a; // MUTANT\nb;\n",
            &[(1, "the marked line does not differ")],
        );
        check(
            "a;\nb;\n",
            "a;\n// MUTANT: nothing\nb;\n",
            &[(2, "the marked line does not differ")],
        );
        check(
            "a;\nb;\n",
            "x; // MUTANT\nb; // MUTANT\n",
            &[(2, "the marked line does not differ")],
        );
    }

    #[test]
    fn a_marker_line_may_explain_a_marked_line() {
        check(
            "a;\nb;\n",
            "// MUTANT: it is\n// long\nx; // MUTANT\nb;\n",
            &[],
        );
    }

    #[test]
    fn line_breaks_and_trailing_commas_are_no_difference() {
        check("f(\n  a,\n  b,\n);\nc;\n", "f(a, b);\nx; // MUTANT\n", &[]);
        check(
            "f(\n  a,\n  b,\n);\nc;\n",
            "f(a, d);\nc;\n",
            &[(1, "carries no marker")],
        );
    }
}
