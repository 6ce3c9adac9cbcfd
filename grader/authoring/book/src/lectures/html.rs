//! Turns the Markdown of a slide into HTML. Tags in the Markdown are shown as text, so `Vec<u8>`
//! needs no escaping.

use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};
use texts::handout::HandoutBreach;

use super::super::story::escape_html;

/// Returns the address for a link's target, or `None` if the link is to be plain text.
type Resolve<'a> = dyn Fn(&str) -> Option<String> + 'a;
/// Returns the HTML that replaces a comment, given the comment's text and its offset in the slide.
type Expand<'a> = dyn FnMut(&str, usize) -> Result<String, HandoutBreach> + 'a;

/// Renders Markdown, and drops its comments.
pub(super) fn text(markdown: &str, resolve: &Resolve<'_>) -> String {
    render(markdown, resolve, &mut |_, _| Ok(String::new())).unwrap_or_default()
}

/// Renders Markdown, and replaces each comment with the result of `expand`.
pub(super) fn render(
    markdown: &str,
    resolve: &Resolve<'_>,
    expand: &mut Expand<'_>,
) -> Result<String, HandoutBreach> {
    let mut html = String::new();
    let mut open_elements = Vec::new();
    let mut cell = "th";

    let options = Options::ENABLE_TABLES | Options::ENABLE_SMART_PUNCTUATION;
    let mut events = Parser::new_ext(markdown, options).into_offset_iter();
    while let Some((event, place)) = events.next() {
        match event {
            Event::Start(Tag::HtmlBlock) | Event::InlineHtml(_) => {
                let mut rest = &markdown[place.clone()];
                while let Some(opened) = rest.trim_start().strip_prefix("<!--")
                    && let Some((comment, after)) = opened.split_once("-->")
                {
                    html += &expand(comment, place.start)?;
                    rest = after;
                }
                html += &escape_html(rest.trim());
            }
            Event::Start(Tag::Image { dest_url, .. }) => {
                let end = Event::End(TagEnd::Image);
                let inside = events.by_ref().take_while(|it| it.0 != end);
                let words: String = inside
                    .map(|(event, _)| match event {
                        Event::Text(text) | Event::Code(text) => escape_html(&text),
                        _ => " ".to_owned(),
                    })
                    .collect();
                let file = escape_html(&resolve(&dest_url).unwrap_or_default());
                html += &format!("<img src=\"{file}\" alt=\"{words}\">");
            }
            Event::Start(tag) => {
                match tag {
                    Tag::TableHead => cell = "th",
                    Tag::TableRow => cell = "td",
                    _ => {}
                }
                let (name, attributes) = element(&tag, cell, resolve);
                html += &format!("<{name}{attributes}>");
                open_elements.push(name);
            }
            Event::End(TagEnd::HtmlBlock) => {}
            Event::End(_) => {
                let name = open_elements.pop().unwrap_or_default();
                html += &format!("</{name}>");
            }
            Event::Text(text) => html += &escape_html(&text),
            Event::Code(text) => html += &format!("<code>{}</code>", escape_html(&text)),
            Event::SoftBreak => html.push('\n'),
            Event::HardBreak => html += "<br>",
            _ => {}
        }
    }
    Ok(html)
}

/// Returns the name of the HTML element for `tag`, and its attributes with a leading space.
fn element(tag: &Tag<'_>, cell: &str, resolve: &Resolve<'_>) -> (String, String) {
    let mut attributes = String::new();
    let name = match tag {
        Tag::Heading { level, .. } => return (level.to_string(), attributes),
        Tag::List(Some(start)) => {
            attributes = format!(" start=\"{start}\"");
            "ol"
        }
        Tag::Link { dest_url, .. } => match resolve(dest_url) {
            Some(address) => {
                attributes = format!(" href=\"{}\"", escape_html(&address));
                "a"
            }
            None => "span",
        },
        Tag::List(None) => "ul",
        Tag::Item => "li",
        Tag::BlockQuote(_) => "blockquote",
        Tag::CodeBlock(_) => "pre",
        Tag::Table(_) => "table",
        Tag::TableHead | Tag::TableRow => "tr",
        Tag::TableCell => cell,
        Tag::Emphasis => "em",
        Tag::Strong => "strong",
        _ => "p",
    };
    (name.to_owned(), attributes)
}
