//! Finds the comments that must be removed along with an item.

use std::ops::Range;

use source::Edit;
use source::lexed::Lexed;

/// Returns the bytes to delete in order to remove the item at `range`: its whole lines, with a
/// trailing comment and the comments directly above it.
///
/// `starter_ranges` locates the text that the author wrote for students in `// starter:` lines. A
/// comment there is kept, even if it is directly above the item.
pub(super) fn extend_to_lines(
    lexed: &Lexed<'_>,
    range: Range<usize>,
    starter_ranges: &[Range<usize>],
) -> Range<usize> {
    let text = lexed.text();
    let mut start = lexed.line_start(range.start);
    if !text[start..range.start].trim().is_empty() {
        return range;
    }
    let line_end = lexed.line_end(range.end);
    let rest = text[range.end..line_end].trim();
    let end = if rest.is_empty() || rest.starts_with("//") {
        (line_end + 1).min(text.len())
    } else {
        range.end
    };

    let comments = lexed.comments();
    let above = comments.partition_point(|comment| comment.end <= start);
    for comment in comments[..above].iter().rev() {
        let space = &text[comment.end..start];
        let adjoins = space.trim().is_empty() && space.matches('\n').count() == 1;
        if !adjoins || !is_on_own_line(lexed, comment) || is_within(comment, starter_ranges) {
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
    starter_ranges: &[Range<usize>],
) -> Vec<Edit> {
    let deleted: Vec<Range<usize>> = edits
        .iter()
        .filter(|edit| edit.text.is_empty())
        .map(|edit| edit.range.clone())
        .collect();
    let changed: Vec<Range<usize>> = edits.iter().map(|edit| edit.range.clone()).collect();
    let headings: Vec<Range<usize>> = comment_blocks(lexed)
        .into_iter()
        .filter(|block| !is_within(block, &changed))
        .collect();

    // A section ends at the next heading, at a closing bracket, or at the end of the file.
    let mut removed = Vec::new();
    for (index, heading) in headings.iter().enumerate() {
        let first_token = lexed.tokens_from(heading.end).next();
        let begins_with_deleted_code =
            first_token.is_some_and(|token| is_within(&token.range, &deleted));
        let first_kept_token = lexed
            .tokens_from(heading.end)
            .find(|token| !is_within(&token.range, &deleted));
        let section_ends = match first_kept_token {
            None => true,
            Some(token) => {
                let closes = ["}", ")", "]"].contains(&&lexed.text()[token.range.clone()]);
                let next_heading = headings.get(index + 1);
                closes || next_heading.is_some_and(|other| other.end <= token.range.start)
            }
        };
        if begins_with_deleted_code && section_ends && !is_within(heading, starter_ranges) {
            let start = lexed.line_start(heading.start);
            let end = (lexed.line_end(heading.end) + 1).min(lexed.text().len());
            removed.push(Edit::replace(start..end, ""));
        }
    }
    removed
}

/// Groups consecutive full-line comments into blocks.
fn comment_blocks(lexed: &Lexed<'_>) -> Vec<Range<usize>> {
    let mut blocks: Vec<Range<usize>> = Vec::new();
    for comment in lexed.comments() {
        if !is_on_own_line(lexed, comment) {
            continue;
        }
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
