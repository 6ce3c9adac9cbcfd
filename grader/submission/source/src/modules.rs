//! Finds the `mod` declarations in a file, and the files that they refer to.

use proc_macro2::{Delimiter, TokenStream, TokenTree, token_stream};

use super::Files;
use super::file::SourceFile;
use super::test_items;

/// A `mod name;` declaration.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DeclaredModule {
    /// The path of the module's file, without the extension.
    stem: String,
}

impl DeclaredModule {
    /// Returns the two possible paths of the module's file: `name.rs` and `name/mod.rs`.
    pub fn files(&self) -> [String; 2] {
        files_of(&self.stem)
    }
}

/// Returns the two possible file paths for the module with this `path`.
pub fn files_of_module(path: &[String]) -> [String; 2] {
    files_of(&format!("src/{}", path.join("/")))
}

/// Resolves `relative` against `folder`, which is a path inside a crate. Returns `None` if the
/// result is outside the crate.
pub fn resolve_path(folder: &str, relative: &str) -> Option<String> {
    let mut parts = Vec::new();
    for part in folder.split('/').chain(relative.split('/')) {
        match part {
            "" | "." => {}
            ".." => parts.truncate(parts.len().checked_sub(1)?),
            part => parts.push(part),
        }
    }
    (!relative.starts_with('/')).then(|| parts.join("/"))
}

fn files_of(stem: &str) -> [String; 2] {
    [format!("{stem}.rs"), format!("{stem}/mod.rs")]
}

/// Lists the `mod name;` declarations in the file at `path`, including those inside macros but not
/// those under `#[cfg(test)]`. The list is empty if the text cannot be tokenised.
pub fn declared_modules(path: &str, text: &str) -> Vec<DeclaredModule> {
    if !text.contains("mod") {
        return Vec::new();
    }
    let without_tests =
        SourceFile::parse(path, text).map(|file| test_items::text_without_tests(&file));
    let Ok(tokens) = without_tests
        .as_deref()
        .unwrap_or(text)
        .parse::<TokenStream>()
    else {
        return Vec::new();
    };
    let mut found = Vec::new();
    // Use an explicit stack, so that deeply nested code cannot cause a stack overflow.
    let mut open = vec![Level::new(folder_of(path), tokens)];
    while let Some(level) = open.last_mut() {
        match level.next_step() {
            Some(Step::Declared(stem)) => found.push(DeclaredModule { stem }),
            Some(Step::Enter(folder, tokens)) => open.push(Level::new(folder, tokens)),
            None => drop(open.pop()),
        }
    }
    found
}

/// Reads the file `root` and all files that it reaches through `mod` declarations, except test
/// modules. `read` must return `None` for a file that does not exist.
///
/// Returns the first error from `read`.
pub fn read_modules<E>(
    root: &str,
    mut read: impl FnMut(&str) -> Result<Option<String>, E>,
) -> Result<Files, E> {
    let mut files = Files::new();
    let mut waiting = vec![root.to_owned()];
    while let Some(path) = waiting.pop() {
        if !files.contains_key(&path)
            && let Some(text) = read(&path)?
        {
            waiting.extend(
                declared_modules(&path, &text)
                    .iter()
                    .flat_map(DeclaredModule::files),
            );
            files.insert(path, text);
        }
    }
    Ok(files)
}

/// Returns the folder that holds the submodules of the file at `path`.
fn folder_of(path: &str) -> String {
    let (folder, name) = path.rsplit_once('/').unwrap_or(("", path));
    match name {
        "lib.rs" | "mod.rs" => folder.to_owned(),
        _ => path.trim_suffix(".rs").to_owned(),
    }
}

/// The remaining tokens of a file or a bracketed group.
struct Level {
    folder: String,
    tokens: token_stream::IntoIter,
    /// How much of a `mod name` declaration has been read.
    declared: Declared,
}

enum Declared {
    Nothing,
    Mod,
    Name(String),
}

enum Step {
    /// A `mod name;`, with the path of its file without the extension.
    Declared(String),
    /// A bracketed group, with the folder for the modules that it declares.
    Enter(String, TokenStream),
}

impl Level {
    fn new(folder: String, tokens: TokenStream) -> Self {
        Self {
            folder,
            tokens: tokens.into_iter(),
            declared: Declared::Nothing,
        }
    }

    fn next_step(&mut self) -> Option<Step> {
        loop {
            let token = self.tokens.next()?;
            let before = std::mem::replace(&mut self.declared, Declared::Nothing);
            match (before, token) {
                (Declared::Mod, TokenTree::Ident(name)) => {
                    let name = name.to_string().trim_start_matches("r#").to_owned();
                    self.declared = Declared::Name(name);
                }
                (_, TokenTree::Ident(word)) if word == "mod" => self.declared = Declared::Mod,
                (Declared::Name(name), TokenTree::Punct(end)) if end.as_char() == ';' => {
                    return Some(Step::Declared(format!("{}/{name}", self.folder)));
                }
                (Declared::Name(name), TokenTree::Group(body))
                    if body.delimiter() == Delimiter::Brace =>
                {
                    return Some(Step::Enter(
                        format!("{}/{name}", self.folder),
                        body.stream(),
                    ));
                }
                (_, TokenTree::Group(group)) => {
                    return Some(Step::Enter(self.folder.clone(), group.stream()));
                }
                _ => {}
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::declared_modules;

    #[track_caller]
    fn check(path: &str, text: &str, expect: &[&str]) {
        let found: Vec<String> = declared_modules(path, text)
            .into_iter()
            .map(|module| module.stem)
            .collect();
        assert_eq!(found, expect);
    }

    #[test]
    fn a_module_lies_beside_the_root_and_below_any_other_file() {
        check(
            "src/lib.rs",
            "mod a; pub mod r#type;",
            &["src/a", "src/type"],
        );
        check("src/a.rs", "mod b;", &["src/a/b"]);
        check("src/a/mod.rs", "mod b;", &["src/a/b"]);
    }

    #[test]
    fn modules_in_modules_and_macros_are_found() {
        check(
            "src/lib.rs",
            "mod a { pub(crate) mod b; mod c {} }",
            &["src/a/b"],
        );
        check("src/lib.rs", "some_macro! { mod a; }", &["src/a"]);
    }

    #[test]
    fn the_author_s_own_tests_are_no_part_of_the_library() {
        check("src/lib.rs", "mod a; #[cfg(test)] mod tests;", &["src/a"]);
        check("src/lib.rs", "#[cfg(test)] mod tests { mod helper; }", &[]);
    }

    #[test]
    fn a_file_that_does_not_parse_still_says_what_it_declares() {
        check("src/lib.rs", "mod a; fn b() -> {}", &["src/a"]);
        check("src/lib.rs", "mod a; \"no end", &[]);
    }
}
