//! Lists an exercise's public tests. It also checks that each one names a section of the handout
//! and has a message for every assertion, which `check` shows to students.

use formats::catalogue::{PublicTest, section_number};
use source::{Files, names_of_tests};
use syn::punctuated::Punctuated;
use syn::spanned::Spanned;
use syn::visit::Visit;

use crate::handout::{Handout, Heading};

/// The first word of a public test's doc comment, as in `/// Section 1.4.`
const SECTION: &str = "Section ";

/// A public test without a valid section, or an assertion without a message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Problem {
    /// The location, as `public/file.rs:line`.
    pub place: String,
    /// What is missing, and what to write.
    pub message: String,
}

struct DeclaredTest {
    name: String,
    place: String,
    /// The section number in the test's doc comment.
    section: Option<String>,
}

/// Lists the tests in `files`, in the order of the handout. Tests without a section come last.
pub fn list(files: &Files, handout: &Handout) -> Vec<PublicTest> {
    let heading_of = |test: &DeclaredTest| find_heading(handout, test.section.as_ref()?);
    let mut tests = declared_tests(files);
    tests.sort_by_cached_key(|test| heading_of(test).map_or(usize::MAX, |heading| heading.line));
    tests
        .into_iter()
        .map(|test| PublicTest {
            section: heading_of(&test).map(|heading| heading.text.clone()),
            name: test.name,
        })
        .collect()
}

/// Puts `tests` into the order in which the `lesson` of `package` runs them; the others come last.
pub(crate) fn sort_by_lesson(tests: &mut [PublicTest], package: &str, lesson: &str) {
    let filters = formats::lesson::filters(package, lesson);
    tests.sort_by_cached_key(|test| {
        let first = filters.iter().position(|filter| filter.selects(&test.name));
        first.unwrap_or(usize::MAX)
    });
}

/// Checks the tests' sections and assertion messages.
pub fn faults(files: &Files, handout: &Handout) -> Vec<Problem> {
    let tests = declared_tests(files);
    let mut problems = Vec::new();
    for DeclaredTest { place, section, .. } in tests {
        let message = match section {
            None => "the test names no section of the handout; begin its doc comment like `/// \
                     Section 1.4.`"
                .to_owned(),
            Some(number) if find_heading(handout, &number).is_none() => {
                format!("the test names section {number}, which the handout does not have")
            }
            Some(_) => continue,
        };
        problems.push(Problem { place, message });
    }
    for (path, file) in parsed_files(files) {
        let mut silent = SilentAssertions(Vec::new());
        silent.visit_file(&file);
        problems.extend(silent.0.into_iter().map(|line| Problem {
            place: format!("public/{path}:{line}"),
            message: "the assertion has no message; add one that says what was expected".to_owned(),
        }));
    }
    problems
}

fn find_heading<'a>(handout: &'a Handout, number: &str) -> Option<&'a Heading> {
    handout
        .headings()
        .find(|heading| section_number(&heading.text) == number)
}

/// Parses the files, and skips those with syntax errors, which are for the compiler to report.
fn parsed_files(files: &Files) -> impl Iterator<Item = (&String, syn::File)> {
    files
        .iter()
        .filter_map(|(path, text)| Some((path, syn::parse_str(text).ok()?)))
}

fn declared_tests(files: &Files) -> Vec<DeclaredTest> {
    let names = names_of_tests(files);
    let mut tests = Vec::new();
    for (path, file) in parsed_files(files) {
        let module = path.trim_end_matches(".rs").replace('/', "::");
        for item in &file.items {
            let syn::Item::Fn(function) = item else {
                continue;
            };
            let name = format!("{module}::{}", function.sig.ident);
            if names.contains(&name) {
                tests.push(DeclaredTest {
                    name,
                    place: format!("public/{path}:{}", function.sig.span().start().line),
                    section: section_of(&function.attrs),
                });
            }
        }
    }
    tests
}

fn section_of(attributes: &[syn::Attribute]) -> Option<String> {
    let doc = attributes
        .iter()
        .find(|attribute| attribute.path().is_ident("doc"))?;
    let syn::Expr::Lit(syn::ExprLit {
        lit: syn::Lit::Str(line),
        ..
    }) = &doc.meta.require_name_value().ok()?.value
    else {
        return None;
    };
    let line = line.value();
    let number = section_number(line.trim().strip_prefix(SECTION)?);
    Some(number.trim_end_matches(['.', ':', ',']).to_owned())
}

/// The lines of assertions without a message.
struct SilentAssertions(Vec<usize>);

impl Visit<'_> for SilentAssertions {
    fn visit_macro(&mut self, call: &syn::Macro) {
        let operands = match call.path.get_ident().map(ToString::to_string).as_deref() {
            Some("assert") => 1,
            Some("assert_eq" | "assert_ne") => 2,
            _ => return,
        };
        let arguments =
            call.parse_body_with(Punctuated::<syn::Expr, syn::Token![,]>::parse_terminated);
        if arguments.is_ok_and(|arguments| arguments.len() <= operands) {
            self.0.push(call.span().start().line);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::{Files, Handout, faults, list};

    fn handout() -> Handout {
        let text = "# Votes\n### 1.9 Asking\n### 1.10 Counting\n".to_owned();
        Handout::from_markdown(text, Path::new("README.md"))
    }

    fn suite(text: &str) -> Files {
        Files::from([("votes.rs".to_owned(), text.to_owned())])
    }

    #[test]
    fn tests_are_listed_in_the_order_of_the_handout() {
        let files = suite(
            "#[test] fn loose() {}\n/// Section 1.10.\n#[test] fn counts() {}\nfn helper() {}\n\
             /// Section 1.9. More words.\n#[tokio::test] async fn asks() {}",
        );
        let tests = list(&files, &handout());
        let listed: Vec<_> = tests
            .iter()
            .map(|it| (it.name.as_str(), it.section.as_deref()))
            .collect();
        let expected = [
            ("votes::asks", Some("1.9 Asking")),
            ("votes::counts", Some("1.10 Counting")),
            ("votes::loose", None),
        ];
        assert_eq!(listed, expected);
    }

    #[test]
    fn a_lesson_decides_the_order_of_the_tests_that_it_runs() {
        let mut tests = super::list(
            &suite("#[test] fn asks() {} #[test] fn counts() {} #[test] fn wins() {}"),
            &handout(),
        );
        let lesson = "$ cargo test -p votes -- wins # asks\n<!-- tests: counts -->";
        super::sort_by_lesson(&mut tests, "votes", lesson);
        let names: Vec<&str> = tests.iter().map(|it| it.name.as_str()).collect();
        assert_eq!(names, ["votes::wins", "votes::counts", "votes::asks"]);
    }

    #[test]
    fn each_test_names_a_section_and_each_assertion_needs_a_message() {
        let old =
            "#[test] fn a() { assert!(f(1, 2)); }\n#[test] fn b() { assert_eq!(1, 1, \"one\"); }\n";
        assert_eq!(faults(&suite(old), &handout()).len(), 3);
        let new = format!("{old}/// Section 1.11.\n#[test] fn c() {{}}");
        let found = faults(&suite(&new), &handout());
        let found: Vec<String> = found
            .iter()
            .map(|it| format!("{}: {:.26}", it.place, it.message))
            .collect();
        let expected = [
            "public/votes.rs:1: the test names no section ",
            "public/votes.rs:2: the test names no section ",
            "public/votes.rs:4: the test names section 1.1",
            "public/votes.rs:1: the assertion has no messa",
        ];
        assert_eq!(found, expected);
    }
}
