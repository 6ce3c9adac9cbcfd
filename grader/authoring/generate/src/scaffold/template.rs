//! The files of a new exercise.

use course::Entry;

/// Builds an array that pairs each path in the checkout with the text of a file in `template/`.
macro_rules! templates {
    ($($path:literal: $template:literal,)+) => {
        [$(($path, include_str!(concat!("template/", $template)))),+]
    };
}

const TEMPLATES: [(&str, &str); 11] = templates! {
    "crates/{{name}}/Cargo.toml": "Cargo.toml.in",
    "crates/{{name}}/README.md": "README.md.in",
    "crates/{{name}}/src/lib.rs": "lib.rs.in",
    "crates/{{name}}/public/mod.rs": "public_mod.rs.in",
    "crates/{{name}}/public/first_steps.rs": "public_first_steps.rs.in",
    "crates/{{name}}/hidden/mod.rs": "hidden_mod.rs.in",
    "crates/{{name}}/hidden/majorities.rs": "hidden_majorities.rs.in",
    "crates/{{name}}/mutants/half-is-a-majority.patch": "mutant.patch.in",
    "crates/{{name}}/mutants/survivors.txt": "survivors.txt.in",
    "spec/{{name}}/spec.json": "spec.json.in",
    "spec/{{name}}/contract.rs": "contract.rs.in",
};

/// Returns the path and text of each new file. `concepts` are the exercise's concept codes.
pub(super) fn files(entry: &Entry, concepts: &[String]) -> Vec<(String, String)> {
    let name = &entry.package;
    let files = TEMPLATES.map(|(path, text)| {
        let title = if path.ends_with(".json") {
            escape_json(&entry.title)
        } else {
            entry.title.clone()
        };
        let text = text
            .replace("{{name}}", name)
            .replace("{{crate}}", &name.replace('-', "_"))
            .replace("{{id}}", &entry.id)
            .replace("{{concepts}}", &to_json_array(concepts))
            .replace("{{title}}", &title);
        (path.replace("{{name}}", name), text)
    });
    files.into()
}

/// Escapes `text` for use inside a JSON string.
fn escape_json(text: &str) -> String {
    let quoted = serde_json::to_string(text).expect("a text is JSON");
    quoted[1..quoted.len() - 1].to_owned()
}

fn to_json_array(items: &[String]) -> String {
    let items: Vec<String> = items
        .iter()
        .map(|item| format!("\"{}\"", escape_json(item)))
        .collect();
    format!("[{}]", items.join(", "))
}
