//! Keeps the generated parts of the manual up to date.

use std::path::Path;

/// If this environment variable is set, a test rewrites the manual instead of failing.
const UPDATE: &str = "SPLITBRAIN_UPDATE_MANUAL";

/// Checks that the block `<!-- generated: NAME -->` of `page` holds exactly `text`.
#[track_caller]
pub fn check_generated(page: &Path, name: &str, text: &str) {
    let manual = std::fs::read_to_string(page).unwrap().replace("\r\n", "\n");
    let start = format!("<!-- generated: {name} -->\n\n");
    let end = "\n\n<!-- end generated -->";
    let (before, rest) = manual.split_once(&start).expect("the page has this block");
    let (shown, after) = rest.split_once(end).expect("the block has an end");
    if std::env::var_os(UPDATE).is_some() {
        std::fs::write(page, [before, &start, text, end, after].concat()).unwrap();
    } else {
        let page = page.display();
        assert_eq!(
            shown, text,
            "{page} is out of date; run this test again with {UPDATE}=1"
        );
    }
}

/// Formats a command and its output as a block of Markdown.
pub fn console(command: &str, output: &str) -> String {
    let lines: Vec<_> = output.trim_end().lines().map(str::trim_end).collect();
    format!("```console\n$ {command}\n{}\n```", lines.join("\n"))
}
