//! Applies the source policy to tests. Compared with solutions, tests may use a few more features,
//! but must not measure types.

use source::lexed::Lexed;
use source::{Place, SourceFile, SourceTree, attributes_of};
use source_checks::policy::{self, Refusal, Rules};
use syn::punctuated::Punctuated;
use syn::spanned::Spanned;

use super::crates::TestCrate;
use super::interface::Interface;
use super::module_files::target_of;
use super::pruning::{CodeError, MAX_ERRORS};

/// These rules protect the hidden tests, which are not compiled with a student's.
const LIFTED_RULES: [&str; 4] = ["cfg-test", "main", "module-file", "thread-name"];
/// The attributes that tests may use although solutions may not. `Location` is still refused,
/// because it would reveal which version calls a helper.
const HARMLESS: [&str; 2] = ["#[track_caller]", "#![cfg]"];
/// These functions could tell versions apart by their private fields.
const MEASURES: [&str; 6] = [
    "align_of",
    "align_of_val",
    "needs_drop",
    "offset_of",
    "size_of",
    "size_of_val",
];
const NUMBERS: [&str; 14] = [
    "f32", "f64", "i8", "i16", "i32", "i64", "i128", "isize", "u8", "u16", "u32", "u64", "u128",
    "usize",
];
/// The path under which the policy sees [`Interface::declarations`]. No student's file has it.
const DECLARATIONS: &str = "prototype.rs";

/// Returns everything that the policy refuses in the crate. If there is nothing, this also removes
/// the crate's lint attributes, which makes it ready to compile.
pub(super) fn inspect(
    tests: &mut TestCrate,
    interface: &Interface,
    rules: &Rules,
) -> Vec<CodeError> {
    let mut files = tests.files.clone();
    files.insert(DECLARATIONS.to_owned(), interface.declarations.clone());
    let error = |file: &str, line, column, why| CodeError {
        places: vec![Place::new(file, line, column)],
        why,
    };
    let tree = match SourceTree::parse(&files) {
        Ok(tree) => tree,
        Err(errors) => {
            let errors = errors.into_iter();
            return errors
                .map(|syntax| error(&syntax.path, syntax.line, syntax.column, syntax.message))
                .collect();
        }
    };

    // Collect the exceptions and the extra refusals that apply to tests.
    let mut errors = Vec::new();
    let mut permitted = Vec::new();
    for file in tree.files() {
        let is_linked =
            |name: &str| name == interface.crate_name || rules.dependencies.contains(name);
        permitted.extend(mounted_files(file, tests));
        add_permitted(&mut permitted, file, &file.ast.items, &is_linked);
        errors.extend(measures(file));
    }

    // Then apply the policy for solutions, without those exceptions.
    let counts = |refusal: &Refusal| {
        refusal.path != DECLARATIONS
            && !LIFTED_RULES.contains(&refusal.rule)
            && !HARMLESS.contains(&refusal.found.as_str())
            && !permitted.contains(&(
                refusal.rule,
                Place::new(&refusal.path, refusal.line, refusal.column),
            ))
    };
    for refusal in policy::inspect_for_removal(&tree, rules)
        .into_iter()
        .filter(counts)
    {
        let why = format!(
            "`{}` is refused ({}): {}; {}",
            refusal.found, refusal.rule, refusal.reason, refusal.instead
        );
        errors.push(error(&refusal.path, refusal.line, refusal.column, why));
    }
    if errors.is_empty() {
        tests.files = policy::neutralise(&tree);
        tests.files.remove(DECLARATIONS);
    }
    errors
}

/// A rule, and a place at which it does not apply.
type Permitted = (&'static str, Place);

fn permit(rule: &'static str, file: &SourceFile, code: &impl Spanned) -> Permitted {
    let start = code.span().start();
    (rule, Place::new(&file.path, start.line, start.column + 1))
}

/// Permits each `#[path]` that names another file of the crate, since that file is inspected too.
fn mounted_files(file: &SourceFile, tests: &TestCrate) -> Vec<Permitted> {
    let declarations = file.ast.items.iter();
    let declarations =
        declarations.filter(|item| matches!(item, syn::Item::Mod(item) if item.content.is_none()));
    let is_inspected = |attribute: &&syn::Attribute| {
        target_of(attribute, &file.path).is_some_and(|path| tests.files.contains_key(&path))
    };
    let attributes = declarations.flat_map(attributes_of).filter(is_inspected);
    attributes
        .map(|attribute| permit("module-path", file, attribute))
        .collect()
}

/// Permits `#[cfg_attr(…, ignore)]`, and `extern crate` for crates that are linked anyway.
fn add_permitted(
    permitted: &mut Vec<Permitted>,
    file: &SourceFile,
    items: &[syn::Item],
    is_linked: &dyn Fn(&str) -> bool,
) {
    for item in items {
        let conditional = attributes_of(item)
            .iter()
            .filter(|attribute| only_marks_a_test(attribute));
        permitted.extend(conditional.map(|attribute| permit("cfg-attr", file, attribute)));
        match item {
            syn::Item::ExternCrate(item)
                if item.rename.is_none() && is_linked(&item.ident.to_string()) =>
            {
                permitted.push(permit("extern", file, &item.extern_token));
            }
            syn::Item::Mod(module) => {
                let items = module.content.as_ref().map_or(&[][..], |(_, items)| items);
                add_permitted(permitted, file, items, is_linked);
            }
            _ => {}
        }
    }
}

fn only_marks_a_test(attribute: &syn::Attribute) -> bool {
    let arguments =
        attribute.parse_args_with(Punctuated::<syn::Meta, syn::Token![,]>::parse_terminated);
    let is_a_mark = |meta: &syn::Meta| {
        ["ignore", "should_panic", "test"]
            .iter()
            .any(|name| meta.path().is_ident(name))
    };
    arguments.is_ok_and(|arguments| arguments.iter().skip(1).all(is_a_mark))
}

/// Finds uses of `size_of` and similar functions, except on primitive numbers.
fn measures(file: &SourceFile) -> Vec<CodeError> {
    let lexed = Lexed::new(&file.text);
    let tokens = lexed.tokens().iter();
    let words: Vec<&str> = tokens
        .map(|token| file.text[token.range.clone()].trim_start_matches("r#"))
        .collect();
    let is_refused = |at: &usize| match &words[*at..] {
        [_, ":", ":", "<", of, ">", ..] if NUMBERS.contains(of) => false,
        rest => MEASURES.contains(&rest[0]),
    };
    let error = |at: usize| {
        let before = &file.text[..lexed.tokens()[at].range.start];
        let column = before.chars().rev().take_while(|it| *it != '\n').count();
        CodeError {
            places: vec![Place::new(
                &file.path,
                before.matches('\n').count() + 1,
                column + 1,
            )],
            why: format!(
                "`{}` is refused: the size of a type depends on its private fields; test what the \
                 handout promises",
                words[at]
            ),
        }
    };
    (0..words.len())
        .filter(is_refused)
        .take(MAX_ERRORS)
        .map(error)
        .collect()
}
