//! Escapes text for HTML and XML.

use super::sanitize;

/// Escapes sanitized `text` for use between tags or in a quoted attribute.
pub(super) fn escaped(text: &str) -> String {
    html_escape::encode_quoted_attribute(text).into_owned()
}

/// Sanitizes and escapes `raw` as a single line, for use between tags or in an attribute.
pub(super) fn text(raw: &str) -> String {
    escaped(&sanitize::line(raw))
}

/// Splits `text` into the parts before, inside and after its first code span.
pub(super) fn code_span(text: &str) -> Option<(&str, &str, &str)> {
    let (before, rest) = text.split_once('`')?;
    let (code, after) = rest.split_once('`')?;
    (!code.is_empty() && !code.contains('\n')).then_some((before, code, after))
}

/// Adds a line of markup.
macro_rules! add {
    ($page:ident, $($format:tt)*) => {{
        $page.push_str(&format!($($format)*));
        $page.push('\n');
    }};
}
pub(super) use add;

#[cfg(test)]
mod tests {
    use super::escaped;

    #[test]
    fn nothing_in_a_text_is_markup() {
        assert_eq!(
            escaped("</pre><b id=\"x\" class='y'>&amp;"),
            "&lt;/pre&gt;&lt;b id=&quot;x&quot; class=&#x27;y&#x27;&gt;&amp;amp;"
        );
        assert_eq!(escaped("漢字 a > b]]>"), "漢字 a &gt; b]]&gt;");
    }
}
