//! Quotes the function around a change. Its comments are left out, because they often state the
//! answer.

use mutation::mutant::GeneratedMutant;
use serde::{Deserialize, Serialize};
use source::lexed::{Lexed, TokenKind};
use verdict::report::sanitize::is_treacherous;

/// Three excerpts of this many rows fit on a page.
const MAX_ROWS: usize = 21;
/// A longer line is wrapped in print.
pub(super) const ROW_CHARS: usize = 110;

/// Some lines of a student's function, in which the code that changes is marked.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Excerpt {
    /// The function's file, such as `src/lib.rs`.
    pub path: String,
    /// The function's name, with its type if it is a method.
    pub function: String,
    pub lines: Vec<Line>,
}

/// A line of code, in three parts.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Line {
    /// The line's number, or `None` if it stands for lines that are left out.
    pub number: Option<usize>,
    pub before: String,
    pub marked: String,
    pub after: String,
}

fn rows(lines: &[Line]) -> usize {
    let length = |line: &Line| line.before.len() + line.marked.len() + line.after.len();
    let rows = lines.iter().map(|line| length(line).div_ceil(ROW_CHARS));
    rows.map(|rows| rows.max(1)).sum()
}

impl Excerpt {
    /// Quotes from `file`, the text that the `mutant` changes.
    pub(super) fn of(file: &str, mutant: &GeneratedMutant) -> Self {
        let mut lines = lines_of_function(file, mutant);
        if rows(&lines) > MAX_ROWS {
            lines = around_the_mark(&lines);
        }
        Self {
            path: mutant.file.clone(),
            function: mutant.short_name.clone(),
            lines,
        }
    }

    /// How many rows the excerpt takes in print.
    pub fn rows(&self) -> usize {
        rows(&self.lines)
    }
}

/// Returns the function's lines without comments, attributes, blank lines and common indentation.
fn lines_of_function(file: &str, mutant: &GeneratedMutant) -> Vec<Line> {
    let lexed = Lexed::new(file);
    let docs = lexed.tokens().iter().filter(|it| it.kind == TokenKind::Doc);
    let mut comments = lexed.comments().to_vec();
    comments.extend(docs.map(|doc| doc.range.clone()));
    let code = source::blank_all(file, comments);

    let printable = |part: &str| part.replace('\t', "    ").replace(is_treacherous, " ");
    let mut lines = Vec::new();
    let mut next = lexed.line_start(mutant.item.start);
    for text in code[next..mutant.item.end].split_inclusive('\n') {
        let start = next;
        next += text.len();
        let content = text.trim();
        if content.is_empty() || content.starts_with("#[") && content.ends_with(']') {
            continue;
        }
        let end = start + text.trim_end().len();
        let [from, to] = [mutant.edit.range.start, mutant.edit.range.end]
            .map(|offset| offset.clamp(end - content.len(), end));
        lines.push(Line {
            number: Some(lexed.line(start)),
            before: printable(&code[start..from]),
            marked: printable(&code[from..to]),
            after: printable(&code[to..end]),
        });
    }

    let indent = |line: &Line| line.before.len() - line.before.trim_start_matches(' ').len();
    let common = lines.iter().map(indent).min().unwrap_or_default();
    for line in &mut lines {
        line.before.drain(..common);
    }
    lines
}

/// Keeps the first line, and as many lines around the marked ones as fit.
fn around_the_mark(lines: &[Line]) -> Vec<Line> {
    let is_marked = |line: &Line| !line.marked.is_empty();
    let mut start = lines.iter().position(is_marked).unwrap_or_default();
    let mut end = lines.iter().rposition(is_marked).unwrap_or_default() + 1;
    let cut = |start: usize, end: usize| {
        let mut kept = lines[..start.min(1)].to_vec();
        kept.extend((start > 1).then(Line::default));
        kept.extend_from_slice(&lines[start..end]);
        kept.extend((end < lines.len()).then(Line::default));
        kept
    };
    for _ in 0..MAX_ROWS {
        if start > 0 && rows(&cut(start - 1, end)) <= MAX_ROWS {
            start -= 1;
        }
        if end < lines.len() && rows(&cut(start, end + 1)) <= MAX_ROWS {
            end += 1;
        }
    }
    cut(start, end)
}

#[cfg(test)]
mod tests {
    use mutation::mutant::generate_subtle;
    use test_support::fixtures::library;

    use super::{Excerpt, MAX_ROWS};

    /// Quotes the change whose name contains `change`, with brackets around the marked code.
    fn quote(file: &str, change: &str) -> Vec<String> {
        let candidates = generate_subtle(&library(file), |_| true).candidates;
        let candidate = candidates.iter().find(|it| it.name.contains(change));
        let lines = Excerpt::of(file, &candidate.unwrap().mutant).lines;
        let lines = lines.iter().map(|line| match (line.number, &*line.marked) {
            (None, _) => "…".to_owned(),
            (Some(number), "") => format!("{number} {}{}", line.before, line.after),
            (Some(number), marked) => format!("{number} {}[{marked}]{}", line.before, line.after),
        });
        lines.collect()
    }

    #[test]
    fn the_change_is_marked_and_no_comment_gives_the_answer_away() {
        let file = "impl Node {\r\n\t/// Votes once.\r\n\t#[must_use]\r\n\tfn vote(&self) -> bool \
                    {\r\n\t\t// Größer!\r\n\r\n\t\tf(\"é // \u{202e}\") < a // Not twice.\r\n\t\t\t\
                    && b < c\r\n\t}\r\n}\r\n";
        let expected = [
            "4 fn vote(&self) -> bool {",
            "7     f(\"é //  \") < a",
            "8         && b [<] c",
            "9 }",
        ];
        assert_eq!(quote(file, "`<=` (2)"), expected);
    }

    #[test]
    fn a_long_function_keeps_its_first_line_and_the_lines_around_the_change() {
        let filler = "    let _ = 0;\n".repeat(40);
        let file = format!("fn f() {{\n{filler}    g();\n{filler}    h();\n}}\n");
        let lines = quote(&file, "`g();`");
        assert_eq!(lines.len(), MAX_ROWS);
        assert_eq!(lines[..3], ["1 fn f() {", "…", "33     let _ = 0;"]);
        assert_eq!((&*lines[11], &*lines[20]), ("42     [g();]", "…"));
    }
}
