//! Follows the `mod` declarations of a student's files, as the compiler does under `cfg(test)`.

use std::collections::BTreeSet;

use source::{Files, SourceFile, SourceTree, SyntaxError, is_for_tests, resolve_path};

/// A file of a crate.
pub(super) struct ModuleFile {
    pub(super) source: SourceFile,
    /// The module's path from the crate root.
    pub(super) module: Vec<String>,
    /// Whether it is compiled only for tests, and so holds nothing of the solution.
    pub(super) is_for_tests: bool,
}

pub(super) struct Walk<'a> {
    submitted: &'a Files,
    pub(super) reached: BTreeSet<String>,
    pub(super) files: Vec<ModuleFile>,
    /// The files that may hold tests, but do not parse. They count as empty.
    pub(super) broken: Vec<SyntaxError>,
}

impl<'a> Walk<'a> {
    pub(super) fn new(submitted: &'a Files) -> Self {
        Self {
            submitted,
            reached: BTreeSet::new(),
            files: Vec::new(),
            broken: Vec::new(),
        }
    }

    /// Reads a crate's root or a file named by `#[path]`, whose modules lie beside it, and all
    /// files that it leads to.
    pub(super) fn enter(&mut self, path: &str, module: Vec<String>, for_tests: bool) {
        self.read(path, folder_of(path), module, for_tests);
    }

    fn read(&mut self, path: &str, folder: &str, module: Vec<String>, for_tests: bool) {
        if !self.reached.insert(path.to_owned()) {
            return;
        }
        let text = self.submitted.get(path).map_or("", String::as_str);
        let source = parse(path, text).unwrap_or_else(|error| {
            if for_tests || may_have_tests(text) {
                self.broken.push(error);
            }
            parse(path, "").expect("an empty file is Rust")
        });
        let for_tests = for_tests || is_for_tests(&source.ast.attrs);
        for item in &source.ast.items {
            self.follow(item, Some(path), folder, &module, for_tests);
        }
        self.files.push(ModuleFile {
            source,
            module,
            is_for_tests: for_tests,
        });
    }

    /// Reads the files that a `mod` item declares. `top_of` is the file containing the item, or
    /// `None` inside an inline module.
    fn follow(
        &mut self,
        item: &syn::Item,
        top_of: Option<&str>,
        folder: &str,
        parent: &[String],
        for_tests: bool,
    ) {
        let syn::Item::Mod(item) = item else {
            return;
        };
        let name = item.ident.to_string();
        let stem = format!("{folder}/{}", name.trim_start_matches("r#"));
        let module = [parent, &[name]].concat();
        let for_tests = for_tests || is_for_tests(&item.attrs);
        if let Some((_, items)) = &item.content {
            for item in items {
                self.follow(item, None, &stem, &module, for_tests);
            }
        } else if let Some(attribute) = item
            .attrs
            .iter()
            .find(|attribute| attribute.path().is_ident("path"))
        {
            let target = top_of.and_then(|file| target_of(attribute, file));
            if let Some(path) = target.filter(|path| self.submitted.contains_key(path)) {
                self.enter(&path, module, for_tests);
            }
        } else {
            for path in [format!("{stem}.rs"), format!("{stem}/mod.rs")] {
                if self.submitted.contains_key(&path) {
                    self.read(&path, &stem, module.clone(), for_tests);
                }
            }
        }
    }
}

pub(super) fn parse(path: &str, text: &str) -> Result<SourceFile, SyntaxError> {
    let files = Files::from([(path.to_owned(), text.to_owned())]);
    let tree = SourceTree::parse(&files).map_err(|mut errors| errors.remove(0))?;
    Ok(tree.file(path).expect("it was just parsed").clone())
}

/// The file of the crate that a `#[path]` at the top level of `file` names.
pub(super) fn target_of(attribute: &syn::Attribute, file: &str) -> Option<String> {
    let pair = attribute.meta.require_name_value().ok()?;
    match &pair.value {
        syn::Expr::Lit(syn::ExprLit {
            lit: syn::Lit::Str(relative),
            ..
        }) if pair.path.is_ident("path") => resolve_path(folder_of(file), &relative.value()),
        _ => None,
    }
}

fn folder_of(path: &str) -> &str {
    path.rsplit_once('/').map_or("", |(folder, _)| folder)
}

pub(super) fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|it: char| !it.is_alphanumeric() && it != '_')
        .filter(|word| !word.is_empty())
}

/// Guesses whether a file has tests, by looking for `test` outside comments and `cfg(test)`.
pub(super) fn may_have_tests(text: &str) -> bool {
    let mut code = text
        .lines()
        .filter(|line| !line.trim_start().starts_with("//"));
    code.any(|line| words(&line.replace("cfg(test)", "")).any(|word| word == "test"))
}
