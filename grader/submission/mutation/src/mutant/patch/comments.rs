//! Applies a patch to code whose comments or blank lines have changed since it was recorded.

use diffy::{Hunk, Line, Patch};

use super::{function_above, old_text};

/// How many lines a hunk may have moved, if its code also occurs further away.
const MAX_SHIFT: usize = 20;

/// Applies `patch` to `text`, matching only the lines of code. Returns `None` if a hunk has no
/// place, or several.
pub(super) fn apply_ignoring_comments(patch: &Patch<'_, str>, text: &str) -> Option<String> {
    let lines: Vec<&str> = text.split_inclusive('\n').collect();
    let mut copy = Copier {
        rest: &lines,
        output: String::new(),
    };
    for hunk in patch.hunks() {
        // The comments before the hunk's first code or change say nothing about its place.
        let is_remark = |line: &&Line<'_, str>| matches!(line, Line::Context(it) if !is_code(it));
        let skipped = hunk.lines().iter().take_while(is_remark).count();
        let hunk_lines = &hunk.lines()[skipped..];

        let mut start = find_place(hunk, text, &lines)?;
        let first_old = hunk_lines.iter().find_map(old_text)?;
        if !is_code(first_old) {
            let above = lines[..start].iter().rev();
            start -= above.take_while(|line| is_comment(line)).count();
        }
        let done = lines.len() - copy.rest.len();
        copy.keep(start.checked_sub(done)?);

        // Comments after the last change are left to the next hunk.
        let end = hunk_lines.len() - hunk_lines.iter().rev().take_while(is_remark).count();
        for line in &hunk_lines[..end] {
            copy.follow(line);
        }
    }
    copy.keep(copy.rest.len());
    Some(copy.output)
}

/// Returns the index of the line at which the code of `hunk` begins.
fn find_place(hunk: &Hunk<'_, str>, text: &str, lines: &[&str]) -> Option<usize> {
    let old_lines = hunk.lines().iter().filter_map(old_text);
    let wanted: Vec<&str> = old_lines.filter(|it| is_code(it)).map(code_of).collect();
    let begins_at = |start: &usize| {
        let code = lines[*start..].iter().copied().filter(|it| is_code(it));
        let code = code.map(code_of).take(wanted.len());
        is_code(lines[*start]) && code.eq(wanted.iter().copied())
    };
    let mut places: Vec<usize> = (0..lines.len()).filter(begins_at).collect();
    let function = hunk.function_context().map(str::trim);
    if places.len() > 1 && function.is_some() {
        places.retain(|start| function_above(text, start + 1) == function);
    }
    if places.len() > 1 {
        places.retain(|start| start.abs_diff(hunk.old_range().start()) <= MAX_SHIFT);
    }
    match places[..] {
        [start] if !wanted.is_empty() => Some(start),
        _ => None,
    }
}

/// Copies the lines of a file while it applies hunks to them.
struct Copier<'a> {
    /// The lines that have been neither copied nor deleted.
    rest: &'a [&'a str],
    output: String,
}

impl Copier<'_> {
    fn follow(&mut self, line: &Line<'_, str>) {
        match *line {
            Line::Insert(new) => self.output.push_str(new),
            Line::Context(old) => {
                let count = self.seek(old);
                self.keep(count);
            }
            Line::Delete(old) => {
                let count = self.seek(old);
                self.rest = &self.rest[count..];
            }
        }
    }

    /// Advances to the lines that correspond to the hunk's line `old`, and returns their number. A
    /// comment corresponds to all adjoining comment lines, which may be none.
    fn seek(&mut self, old: &str) -> usize {
        if is_code(old) {
            self.keep(self.count_while(|line| !is_code(line)));
            1
        } else if is_comment(old) {
            self.count_while(is_comment)
        } else {
            self.count_while(|line| line.trim().is_empty()).min(1)
        }
    }

    fn count_while(&self, is_wanted: impl Fn(&str) -> bool) -> usize {
        self.rest.iter().take_while(|line| is_wanted(line)).count()
    }

    fn keep(&mut self, count: usize) {
        let (kept, rest) = self.rest.split_at(count);
        self.output.push_str(&kept.concat());
        self.rest = rest;
    }
}

fn is_comment(line: &str) -> bool {
    line.trim_start().starts_with("//")
}

fn is_code(line: &str) -> bool {
    !is_comment(line) && !line.trim().is_empty()
}

/// Returns a line of code without the comment at its end.
fn code_of(line: &str) -> &str {
    let is_outside_string = |start: &usize| line[..*start].matches('"').count().is_multiple_of(2);
    let mut starts = line.match_indices(" //").map(|(start, _)| start);
    let end = starts.find(is_outside_string).unwrap_or(line.len());
    line[..end].trim_end()
}
