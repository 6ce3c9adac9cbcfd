//! Finds the comments that must be removed along with an item.

use std::ops::Range;

use crate::lexed::Lexed;
use rules::source::Edit;

/// Extends an item's range to whole lines, including a trailing comment and the comments directly
/// above it. Comments in `written` come from `// starter:` lines, and are not included.
pub(super) fn extend_to_lines(
    lexed: &Lexed<'_>,
    range: Range<usize>,
    written: &[Range<usize>],
) -> Range<usize> {
    let text = lexed.text();
    let mut start = lexed.line_start(range.start);
    if !text[start..range.start].trim().is_empty() {
        return range;
    }
    let ends = lexed.line_end(range.end);
    let rest = text[range.end..ends].trim();
    let end = if rest.is_empty() || rest.starts_with("//") {
        (ends + 1).min(text.len())
    } else {
        range.end
    };

    let comments = lexed.comments();
    let above = comments.partition_point(|comment| comment.end <= start);
    for comment in comments[..above].iter().rev() {
        let space = &text[comment.end..start];
        let adjoins = space.trim().is_empty() && space.matches('\n').count() == 1;
        if !adjoins || !is_on_own_line(lexed, comment) || is_within(comment, written) {
            break;
        }
        start = lexed.line_start(comment.start);
    }
    start..end
}

/// Returns edits that remove the heading comment of each section that `edits` leave empty.
pub(super) fn empty_sections(
    lexed: &Lexed<'_>,
    edits: &[Edit],
    written: &[Range<usize>],
) -> Vec<Edit> {
    let deleted: Vec<Range<usize>> = edits
        .iter()
        .filter(|edit| edit.text.is_empty())
        .map(|edit| edit.range.clone())
        .collect();
    let changed: Vec<Range<usize>> = edits.iter().map(|edit| edit.range.clone()).collect();
    let headings: Vec<Range<usize>> = blocks(lexed)
        .into_iter()
        .filter(|block| !is_within(block, &changed))
        .collect();

    // A section ends at the next heading, at a closing bracket, or at the end of the file.
    let mut removed = Vec::new();
    for (index, heading) in headings.iter().enumerate() {
        let first = lexed.tokens_from(heading.end).next();
        let is_next_deleted = first.is_some_and(|token| is_within(&token.range, &deleted));
        let next = lexed
            .tokens_from(heading.end)
            .find(|token| !is_within(&token.range, &deleted));
        let section_ends = match next {
            None => true,
            Some(token) => {
                let closes = ["}", ")", "]"].contains(&&lexed.text()[token.range.clone()]);
                let another = headings.get(index + 1);
                closes || another.is_some_and(|other| other.end <= token.range.start)
            }
        };
        if is_next_deleted && section_ends && !is_within(heading, written) {
            let start = lexed.line_start(heading.start);
            let end = (lexed.line_end(heading.end) + 1).min(lexed.text().len());
            removed.push(Edit::replace(start..end, ""));
        }
    }
    removed
}

/// Groups consecutive full-line comments into blocks.
fn blocks(lexed: &Lexed<'_>) -> Vec<Range<usize>> {
    let mut blocks: Vec<Range<usize>> = Vec::new();
    let alone = lexed.comments().iter();
    for comment in alone.filter(|comment| is_on_own_line(lexed, comment)) {
        match blocks.last_mut() {
            Some(last)
                if lexed.text()[last.end..comment.start].trim().is_empty()
                    && lexed.line(comment.start) == lexed.line(last.end) + 1 =>
            {
                last.end = comment.end;
            }
            _ => blocks.push(comment.clone()),
        }
    }
    blocks
}

fn is_on_own_line(lexed: &Lexed<'_>, comment: &Range<usize>) -> bool {
    let start = lexed.line_start(comment.start);
    lexed.text()[start..comment.start].trim().is_empty()
}

fn is_within(range: &Range<usize>, others: &[Range<usize>]) -> bool {
    others
        .iter()
        .any(|other| other.start <= range.start && range.end <= other.end)
}
