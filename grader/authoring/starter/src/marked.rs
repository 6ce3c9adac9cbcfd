//! Fills the generated regions of a file. A region runs from `<!-- generated: KIND -->` to
//! `<!-- end generated -->` in Markdown, and from `// generated: KIND` to `// end generated` in
//! Rust.

/// For each language, a marker's prefix and suffix, and the padding around the generated text.
const FORMS: [(&str, &str, &str); 2] = [("<!-- ", " -->", "\n"), ("// ", "", "")];
const BEGINS: &str = "generated: ";
const ENDS: &str = "end generated";

/// Fills each region with the text that `part` returns for its kind. A region stays unchanged if
/// `part` returns `None`, or if its end marker is missing.
pub fn fill(text: &str, part: impl Fn(&str) -> Option<String>) -> String {
    let mut filled = String::new();
    let mut rest = text;
    while let Some(line) = rest.split_inclusive('\n').next() {
        filled.push_str(line);
        rest = &rest[line.len()..];
        let Some((kind, end, gap)) = parse_opening(line) else {
            continue;
        };
        let found = rest
            .find(&end)
            .filter(|at| *at == 0 || rest[..*at].ends_with('\n'));
        if let (Some(at), Some(part)) = (found, part(kind)) {
            filled.push_str(&format!("{gap}{}\n{gap}", part.trim_end()));
            rest = &rest[at..];
        }
    }
    filled
}

/// Whether `text` has a generated region of this `kind`.
pub fn is_generated(text: &str, kind: &str) -> bool {
    let mut lines = text.lines().filter_map(parse_opening);
    lines.any(|(found, ..)| found == kind)
}

/// Returns the lines of `text` that are outside its generated regions, each with its number.
pub fn handwritten_lines(text: &str) -> impl Iterator<Item = (usize, &str)> {
    let mut is_inside = false;
    (1..).zip(text.lines()).filter(move |(_, line)| {
        is_inside = (is_inside || line.contains(BEGINS)) && !line.contains(ENDS);
        !is_inside
    })
}

/// Parses an opening marker, and returns the region's kind, end marker and padding.
fn parse_opening(line: &str) -> Option<(&str, String, &'static str)> {
    FORMS.iter().find_map(|(before, behind, gap)| {
        let inner = line.trim_end().strip_prefix(before)?.strip_suffix(behind)?;
        let kind = inner.strip_prefix(BEGINS)?;
        Some((kind, format!("{before}{ENDS}{behind}"), *gap))
    })
}

#[cfg(test)]
mod tests {
    use super::{fill, is_generated};

    #[track_caller]
    fn check(text: &str, expect: &str) {
        let part = |kind: &str| (kind == "a").then(|| "new\n".to_owned());
        assert_eq!(fill(text, part), expect);
        assert_eq!(fill(expect, part), expect, "it is written once");
    }

    #[test]
    fn a_marked_place_is_filled_and_nothing_else_changes() {
        check(
            "# A\n<!-- generated: a -->\nold\n<!-- end generated -->\nB\n",
            "# A\n<!-- generated: a -->\n\nnew\n\n<!-- end generated -->\nB\n",
        );
        check(
            "// generated: a\n// end generated\nuse b;\n",
            "// generated: a\nnew\n// end generated\nuse b;\n",
        );
    }

    #[test]
    fn a_place_of_another_kind_or_without_an_end_is_left_alone() {
        for text in [
            "# A\n",
            "<!-- generated: b -->\nold\n<!-- end generated -->\n",
            "<!-- generated: a -->\nold\n",
        ] {
            check(text, text);
        }
    }

    #[test]
    fn a_text_says_what_of_it_is_generated() {
        let text = "# A\n<!-- generated: quiz -->\n<!-- end generated -->\n";
        assert!(is_generated(text, "quiz") && !is_generated(text, "recap"));
    }
}
