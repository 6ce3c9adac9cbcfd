//! The report as a self-contained web page, with no scripts or external resources.
//!
//! The body of a verdict is also available as a fragment, for pages that show many verdicts.

use super::markup::{add, text};
use super::words;
use crate::score::Verdict;

mod findings;
mod fragment;
mod message;
mod picture;
mod placement;

pub use fragment::{details, fragment};

/// The CSS for fragments. It takes its colours from variables that the surrounding page defines.
pub const STYLE: &str = include_str!("html/fragment.css");

/// The additional CSS for a standalone page.
pub const PAGE: &str = include_str!("html/page.css");

/// Renders every verdict. If there are several, an overview table comes first.
pub(super) fn render(verdicts: &[Verdict]) -> String {
    let title = match verdicts {
        [verdict] => title_of(verdict),
        _ => "Results".to_owned(),
    };
    let mut page = format!(
        "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n\
         <meta http-equiv=\"Content-Security-Policy\" \
         content=\"default-src 'none'; img-src data:; style-src 'unsafe-inline'\">\n\
         <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n\
         <link rel=\"icon\" href=\"data:,\">\n<title>{title}</title>\n\
         <style>\n{STYLE}{PAGE}</style>\n</head>\n<body>\n<main>\n<h1>{title}</h1>\n"
    );
    if let [verdict] = verdicts {
        page.push_str(&fragment(verdict, 2));
    } else {
        overview(&mut page, verdicts);
        for (at, verdict) in verdicts.iter().enumerate() {
            let title = title_of(verdict);
            let body = fragment(verdict, 3);
            add!(
                page,
                "<section id=\"verdict-{at}\">\n<h2>{title}</h2>\n{body}</section>"
            );
        }
    }
    page.push_str("</main>\n</body>\n</html>\n");
    page
}

fn title_of(verdict: &Verdict) -> String {
    text(&format!("{} {}", verdict.id, verdict.title))
}

fn overview(page: &mut String, verdicts: &[Verdict]) {
    page.push_str(
        "<div class=\"wide\"><table>\n<thead><tr><th scope=\"col\">Exercise</th>\
         <th scope=\"col\" class=\"number\">Points</th>\
         <th scope=\"col\" class=\"number\">To pass</th>\
         <th scope=\"col\">Result</th></tr></thead>\n\
         <tbody>\n",
    );
    for (at, verdict) in verdicts.iter().enumerate() {
        add!(
            page,
            "<tr><th scope=\"row\"><a href=\"#verdict-{at}\">{}</a></th>\
             <td class=\"number\">{}</td><td class=\"number\">{}</td><td>{}</td></tr>",
            title_of(verdict),
            words::points(verdict),
            verdict.passing_score,
            words::verdict(verdict).to_lowercase()
        );
    }
    page.push_str("</tbody>\n</table></div>\n");
}
