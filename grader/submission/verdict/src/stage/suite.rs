//! Parses a test suite, and rewrites its tests so that the grader's harness can call them.

use std::collections::BTreeSet;
use std::path::PathBuf;

use proc_macro2::Span;
use source::{Edit, Files, apply, blank, parse_file, resolve_path};
use syn::spanned::Spanned;
use syn::visit::Visit;

/// A test suite, rewritten for the grader's harness: the test attributes are removed, and the test
/// functions are visible in the crate.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Suite {
    /// The rewritten files, keyed by their path in the suite's folder. The root is `mod.rs`.
    pub files: Files,
    /// The tests, in the order of files and lines.
    pub tests: Vec<TestFn>,
}

/// One test function.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TestFn {
    /// The test's path within the suite, in the form `file::test`.
    pub name: String,
    /// The runtime that the test needs.
    pub runtime: Runtime,
    /// Whether the function returns a value, which may be an error.
    pub returns: bool,
}

/// The runtime that a test function needs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Runtime {
    /// None, because the function is synchronous.
    Plain,
    /// A tokio runtime, because the function is async.
    Tokio {
        /// Whether the clock is paused, so that it advances only when every task is waiting.
        start_paused: bool,
        /// The number of worker threads, or 0 for a runtime on the test's own thread.
        worker_threads: usize,
    },
}

/// A violation of the rules for tests, which the suite's author must fix.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{}:{line}: {fault}", file.display())]
pub struct SuiteError {
    /// The file that contains the violation.
    pub file: PathBuf,
    /// The line, counted from 1.
    pub line: usize,
    /// A description of the problem and how to fix it.
    pub fault: String,
}

impl Suite {
    /// Parses a suite from `files`. `folder` is used only in error messages.
    ///
    /// Returns every violation of the rules for tests:
    ///
    /// - a file that is not valid Rust, or that no `mod` declares
    /// - a glob import
    /// - a test in `mod.rs` or in an inline module
    /// - any use of `#[should_panic]`, `#[ignore]` or `proptest!`
    pub fn read(files: &Files, folder: &std::path::Path) -> Result<Self, Vec<SuiteError>> {
        let mut suite = Self {
            files: Files::new(),
            tests: Vec::new(),
        };
        let mut errors = Vec::new();
        let mut declared = BTreeSet::from([String::new()]);
        for (path, text) in files {
            let mut reader = Reader {
                file: folder.join(path),
                folder: path.rsplit_once('/').map_or("", |(folder, _)| folder),
                module: module_of(path),
                text,
                edits: Vec::new(),
                tests: Vec::new(),
                children: Vec::new(),
                errors: Vec::new(),
            };
            reader.read();
            declared.extend(reader.children);
            suite.files.insert(path.clone(), apply(text, reader.edits));
            suite.tests.append(&mut reader.tests);
            errors.append(&mut reader.errors);
        }
        for path in files
            .keys()
            .filter(|path| !declared.contains(&module_of(path)))
        {
            let module = module_of(path);
            let name = module.rsplit("::").next().unwrap_or_default();
            errors.push(SuiteError {
                file: folder.join(path),
                line: 1,
                fault: format!(
                    "no module declares this file, so its tests never run; add `mod {name};` to \
                     its parent module"
                ),
            });
        }
        if errors.is_empty() {
            Ok(suite)
        } else {
            Err(errors)
        }
    }

    /// Builds a suite from the handout's usage example, which runs as the test `usage::main`.
    ///
    /// Fails if the example is not valid Rust, or has no `fn main`.
    pub fn of_example(code: &str, handout: &std::path::Path) -> Result<Self, SuiteError> {
        let error_at = |line, message: &str| SuiteError {
            file: handout.to_owned(),
            line,
            fault: format!("the usage example {message}"),
        };
        let file = parse_file(code).map_err(|error| {
            error_at(error.span().start().line, &format!("is not Rust: {error}"))
        })?;
        let main = file.items.iter().find_map(|item| match item {
            syn::Item::Fn(function) if function.sig.ident == "main" => Some(function),
            _ => None,
        });
        let main = main.ok_or_else(|| error_at(1, "has no `fn main()`"))?;
        let mut edits = Vec::new();
        if matches!(main.vis, syn::Visibility::Inherited) {
            edits.push(make_visible(main));
        }
        let mut runtime = Runtime::Plain;
        for attribute in &main.attrs {
            if let Some(found) = tokio_runtime(attribute, "main") {
                runtime = found.map_err(|why| error_at(1, &why))?;
                edits.push(blank_out(attribute, code));
            }
        }
        let files = Files::from([
            ("mod.rs".to_owned(), "mod usage;\n".to_owned()),
            ("usage.rs".to_owned(), apply(code, edits)),
        ]);
        Ok(Self {
            files,
            tests: vec![TestFn {
                name: "usage::main".to_owned(),
                runtime,
                returns: has_return_type(main),
            }],
        })
    }

    /// Returns the names of the tests.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.tests.iter().map(|test| test.name.as_str())
    }
}

/// Returns the module path of a file in the suite, which is empty for `mod.rs`.
fn module_of(path: &str) -> String {
    let inner = path.trim_suffix(".rs");
    if inner == "mod" {
        return String::new();
    }
    inner.trim_suffix("/mod").replace('/', "::")
}

struct Reader<'a> {
    file: PathBuf,
    /// The file's folder within the suite, to which the paths of included files are relative.
    folder: &'a str,
    module: String,
    text: &'a str,
    edits: Vec<Edit>,
    tests: Vec<TestFn>,
    /// The modules that this file declares and that have their own files.
    children: Vec<String>,
    errors: Vec<SuiteError>,
}

impl Reader<'_> {
    fn read(&mut self) {
        let file = match parse_file(self.text) {
            Ok(file) => file,
            Err(error) => {
                return self.report(
                    error.span(),
                    format!("this file is not valid Rust: {error}"),
                );
            }
        };
        self.visit_file(&file);
        for item in &file.items {
            match item {
                syn::Item::Fn(function) => self.read_function(function),
                syn::Item::Mod(module) if module.content.is_some() => {
                    self.check_inline_module(module)
                }
                syn::Item::Mod(module) => {
                    let name = module.ident.to_string();
                    let inner = format!("{}::{name}", self.module);
                    self.children
                        .push(inner.trim_start_matches("::").to_owned());
                }
                _ => {}
            }
        }
    }

    fn read_function(&mut self, function: &syn::ItemFn) {
        let mut runtime = None;
        for attribute in &function.attrs {
            let is_plain = is_kit_test(attribute) && function.sig.asyncness.is_none();
            let found = if attribute.path().is_ident("test") || is_plain {
                Some(Ok(Runtime::Plain))
            } else {
                tokio_runtime(attribute, "test")
            };
            match found {
                Some(Ok(found)) => {
                    runtime = Some(found);
                    self.edits.push(blank_out(attribute, self.text));
                }
                Some(Err(why)) => self.report(attribute.span(), why),
                None => {}
            }
        }
        let Some(runtime) = runtime else { return };
        let span = function.sig.ident.span();
        if self.module.is_empty() {
            let message =
                "tests are not allowed in mod.rs; move this one to a file named after its subject";
            self.report(span, message);
        }
        if (function.sig.asyncness.is_some()) != matches!(runtime, Runtime::Tokio { .. }) {
            let message = "an async test needs #[tokio::test], and any other test needs #[test]";
            self.report(span, message);
        }
        if matches!(function.vis, syn::Visibility::Inherited) {
            self.edits.push(make_visible(function));
        }
        let name = format!("{}::{}", self.module, function.sig.ident);
        let returns = has_return_type(function);
        self.tests.push(TestFn {
            name,
            runtime,
            returns,
        });
    }

    fn check_inline_module(&mut self, module: &syn::ItemMod) {
        let is_a_test = |item: &syn::Item| match item {
            syn::Item::Fn(function) => function.attrs.iter().any(is_test_attribute),
            _ => false,
        };
        let mut items = module.content.iter().flat_map(|(_, items)| items);
        if items.any(is_a_test) {
            let message =
                "tests are not allowed in an inline module; move the module to its own file";
            self.report(module.span(), message);
        }
    }

    /// Counts a file that `include!` or `testbed::sides!` names as declared. It is compiled where it
    /// is included, once for each side of a comparison.
    fn include(&mut self, file: &syn::LitStr) {
        let path = resolve_path(self.folder, &file.value());
        self.children.extend(path.as_deref().map(module_of));
    }

    fn report(&mut self, span: Span, message: impl Into<String>) {
        self.errors.push(SuiteError {
            file: self.file.clone(),
            line: span.start().line,
            fault: message.into(),
        });
    }
}

/// Finds the included files, and the constructs that are forbidden anywhere in a suite.
impl<'ast> Visit<'ast> for Reader<'_> {
    fn visit_use_glob(&mut self, glob: &'ast syn::UseGlob) {
        let message =
            "a glob import could bring in one of the student's items; import each item by name";
        self.report(glob.span(), message);
    }

    fn visit_attribute(&mut self, attribute: &'ast syn::Attribute) {
        if attribute.path().is_ident("should_panic") {
            let message =
                "#[should_panic] passes for any panic; assert the expected result instead";
            self.report(attribute.span(), message);
        }
        if attribute.path().is_ident("ignore") {
            let message = "a test with #[ignore] never runs, so it earns no points; remove the \
                 attribute or the test";
            self.report(attribute.span(), message);
        }
    }

    fn visit_macro(&mut self, call: &'ast syn::Macro) {
        if call.path.is_ident("include")
            && let Ok(file) = call.parse_body::<syn::LitStr>()
        {
            self.include(&file);
        }
        let last = call.path.segments.last();
        let is_named = |name| last.is_some_and(|segment| segment.ident == name);
        if is_named("sides") {
            let files = call.tokens.clone().into_iter();
            let files = files.filter_map(|token| syn::parse2::<syn::LitStr>(token.into()).ok());
            files.for_each(|file| self.include(&file));
        }
        if is_named("proptest") {
            let message = "`proptest!` hides the test from the grader; call `testbed::property`";
            self.report(call.span(), message);
        }
    }
}

fn is_test_attribute(attribute: &syn::Attribute) -> bool {
    attribute.path().is_ident("test") || tokio_runtime(attribute, "test").is_some()
}

/// Whether this is `#[test_kit::test]`, which stands for `#[tokio::test]` on an async function, and
/// otherwise for `#[test]`. Its time limit is dropped, because the grader has its own.
fn is_kit_test(attribute: &syn::Attribute) -> bool {
    let segments = attribute.path().segments.iter();
    segments.map(|it| &it.ident).eq(["test_kit", "test"])
}

fn has_return_type(function: &syn::ItemFn) -> bool {
    !matches!(function.sig.output, syn::ReturnType::Default)
}

/// Returns an edit that makes a function visible to the harness.
fn make_visible(function: &syn::ItemFn) -> Edit {
    let keyword = match &function.sig.asyncness {
        Some(keyword) => keyword.span(),
        None => function.sig.fn_token.span(),
    };
    Edit::insert(keyword.byte_range().start, "pub(crate) ")
}

/// Returns an edit that blanks out an attribute, so that line numbers do not change.
fn blank_out(attribute: &syn::Attribute, text: &str) -> Edit {
    let range = attribute.span().byte_range();
    Edit::replace(range.clone(), blank(&text[range]))
}

/// Returns the runtime that `#[tokio::test(…)]` or `#[tokio::main(…)]` asks for, or `None` for any
/// other attribute.
fn tokio_runtime(
    attribute: &syn::Attribute,
    wanted_macro: &str,
) -> Option<Result<Runtime, String>> {
    let segments: Vec<_> = attribute.path().segments.iter().collect();
    let [krate, macro_name] = segments.as_slice() else {
        return None;
    };
    if (krate.ident != "tokio" && !is_kit_test(attribute)) || macro_name.ident != wanted_macro {
        return None;
    }
    let mut start_paused = false;
    let mut workers = None;
    let mut is_multi_thread = wanted_macro == "main";
    let parsed = match &attribute.meta {
        syn::Meta::Path(_) => Ok(()),
        _ => attribute.parse_nested_meta(|meta| {
            let value = meta.value()?;
            if meta.path.is_ident("start_paused") {
                start_paused = value.parse::<syn::LitBool>()?.value;
            } else if meta.path.is_ident("worker_threads") {
                workers = Some(value.parse::<syn::LitInt>()?.base10_parse()?);
            } else if meta.path.is_ident("flavor") {
                is_multi_thread = value.parse::<syn::LitStr>()?.value() == "multi_thread";
            } else {
                return Err(
                    meta.error("only flavor, worker_threads and start_paused are supported")
                );
            }
            Ok(())
        }),
    };
    let worker_threads = if is_multi_thread {
        workers.unwrap_or(2)
    } else {
        0
    };
    Some(match parsed {
        Ok(()) => Ok(Runtime::Tokio {
            start_paused,
            worker_threads,
        }),
        Err(error) => Err(format!("the grader cannot use this attribute: {error}")),
    })
}
