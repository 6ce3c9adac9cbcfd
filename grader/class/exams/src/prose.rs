//! Renders the text of a question.

use maud::{Html, html};

/// Renders text between backticks as code.
pub(crate) fn prose(text: &str) -> Html {
    html! {
        @for (index, part) in text.split('`').enumerate() {
            @if index % 2 == 1 { code { (part) } } @else { (part) }
        }
    }
}
