//! Converts comments to and from the HTML in which Moodle stores them.

/// Converts plain text to HTML.
///
/// The result contains no quote and does not end in a backslash, either of which could break
/// Moodle's CSV reader. Nor does it start like a formula, which Moodle would escape.
pub(in crate::grades) fn html(text: &str) -> String {
    let mut html = "<p>".to_owned();
    let mut after_blank = true;
    let text = text.trim_end().replace("\r\n", "\n").replace('\r', "\n");
    for char in html_escape::encode_double_quoted_attribute(&text).chars() {
        match char {
            '\n' => html.push_str("<br>"),
            '\t' => html.push_str("&nbsp;&nbsp;&nbsp; "),
            // HTML would collapse consecutive spaces.
            ' ' if after_blank => html.push_str("&nbsp;"),
            char if char.is_control() => html.push(char::REPLACEMENT_CHARACTER),
            char => html.push(char),
        }
        after_blank = matches!(char, ' ' | '\n' | '\t');
    }
    html + "</p>"
}

/// Checks whether a downloaded `cell` is the comment that we uploaded for `text`. Moodle strips the
/// tags and changes the whitespace.
pub(in crate::grades) fn shows(cell: &str, text: &str) -> bool {
    let visible = |text: &str| -> String {
        let chars = text.chars().filter(|char| !char.is_whitespace());
        let shown = |char: char| {
            if char.is_control() {
                char::REPLACEMENT_CHARACTER
            } else {
                char
            }
        };
        chars.map(shown).collect()
    };
    let cell = visible(cell);
    cell == visible(text) || cell == visible(&html(text))
}

/// Converts a downloaded comment back to HTML. In the download, three spaces end a paragraph.
pub(in crate::grades) fn restored(cell: &str) -> String {
    let text = cell.trim();
    if text.starts_with("<p") && text.ends_with("</p>") {
        return cell.to_owned();
    }
    if !text.contains(['<', '&', '\n']) && !text.contains("   ") {
        return text.to_owned();
    }
    let paragraphs = text.split("   ").map(str::trim);
    paragraphs
        .filter(|text| !text.is_empty())
        .map(html)
        .collect()
}
