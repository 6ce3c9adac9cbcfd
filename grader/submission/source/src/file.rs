//! One file of a crate, parsed.

use std::str::FromStr;

use proc_macro2::{Span, TokenStream};

use super::depth::{self, DEEPEST, TokeniseError};

/// One parsed file. Spans of [`SourceFile::ast`] index into [`SourceFile::text`].
#[derive(Debug, Clone)]
pub struct SourceFile {
    /// The file's path inside the crate, such as `src/wire.rs`.
    pub path: String,
    /// The module path that follows from the file's path: empty for the root, `["wire"]` for
    /// `src/wire.rs`.
    pub module: Vec<String>,
    /// The source text.
    pub text: String,
    /// The syntax tree.
    pub ast: syn::File,
}

/// The reason why a file could not be parsed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{path}:{line}:{column}: {message}")]
pub struct SyntaxError {
    /// The file's path inside the crate.
    pub path: String,
    /// The line, counted from 1.
    pub line: usize,
    /// The column, counted from 1.
    pub column: usize,
    /// What the parser expected.
    pub message: String,
    /// Whether the file was refused because it is nested too deeply. It may still be valid Rust.
    pub too_deep: bool,
}

impl SyntaxError {
    fn new(path: &str, place: Span, message: String) -> Self {
        let start = place.start();
        Self {
            path: path.to_owned(),
            line: start.line,
            column: start.column + 1,
            message,
            too_deep: false,
        }
    }
}

impl SourceFile {
    /// Parses `text`, the file at `path` inside the crate. Refuses code that is nested so deeply
    /// that the parser might overflow the stack.
    pub(super) fn parse(path: &str, text: &str) -> Result<Self, SyntaxError> {
        match depth::tokenise(text) {
            Ok(tokens) => Self::from_tokens(path, text, tokens),
            Err(TokeniseError::TooDeep(place)) => Err(too_deep(path, place)),
            Err(TokeniseError::Invalid(error)) => Err(SyntaxError::new(
                path,
                error.span(),
                UNBALANCED_MESSAGE.to_owned(),
            )),
        }
    }

    /// Parses without the depth check. This is safe for a text that was made by removing whole
    /// items from one that [`SourceFile::parse`] accepted.
    pub(super) fn parse_again(path: &str, text: &str) -> Result<Self, SyntaxError> {
        let tokens = TokenStream::from_str(text)
            .map_err(|error| SyntaxError::new(path, error.span(), error.to_string()))?;
        Self::from_tokens(path, text, tokens)
    }

    fn from_tokens(path: &str, text: &str, tokens: TokenStream) -> Result<Self, SyntaxError> {
        // `syn::parse_file` would skip a byte order mark or a `#!` line, which would shift the
        // spans.
        let ast = syn::parse2::<syn::File>(tokens)
            .map_err(|error| SyntaxError::new(path, error.span(), error.to_string()))?;
        Ok(Self {
            path: path.to_owned(),
            module: module_of(path),
            text: text.to_owned(),
            ast,
        })
    }
}

/// The message for a text that cannot be tokenised. It names the usual causes, although an invalid
/// character is possible too.
const UNBALANCED_MESSAGE: &str = "there is a syntax error here; the usual cause is a bracket, \
     quotation mark or comment that is never closed or never opened";

/// Checks that `text` is not nested too deeply for the parser. Other syntax errors are left to the
/// compiler.
///
/// Returns the position in the file at `path` where the nesting exceeds [`DEEPEST`].
pub fn check_depth(path: &str, text: &str) -> Result<(), SyntaxError> {
    match depth::tokenise(text) {
        Err(TokeniseError::TooDeep(place)) => Err(too_deep(path, place)),
        Ok(_) => Ok(()),
        Err(TokeniseError::Invalid(_)) => match depth::first_bracket_too_deep(text) {
            Some((line, column)) => Err(SyntaxError {
                line,
                column,
                ..too_deep(path, Span::call_site())
            }),
            None => Ok(()),
        },
    }
}

/// Like [`syn::parse_str`], but checks the nesting depth first.
///
/// Fails if the text is not valid Rust, or is nested deeper than [`DEEPEST`].
pub fn parse_file(text: &str) -> syn::Result<syn::File> {
    match depth::tokenise(text) {
        Ok(tokens) => syn::parse2(tokens),
        Err(TokeniseError::Invalid(error)) => Err(error.into()),
        Err(TokeniseError::TooDeep(place)) => {
            Err(syn::Error::new(place, too_deep("", place).message))
        }
    }
}

fn too_deep(path: &str, place: Span) -> SyntaxError {
    let message = format!(
        "brackets, operators, calls or `else if` are nested more than {DEEPEST} levels deep here"
    );
    SyntaxError {
        too_deep: true,
        ..SyntaxError::new(path, place, message)
    }
}

/// Derives a file's module path from its file path.
pub fn module_of(path: &str) -> Vec<String> {
    let inner = path.trim_prefix("src/");
    let inner = inner.trim_suffix(".rs");
    let inner = inner.trim_suffix("/mod");
    if inner == "lib" || inner == "mod" {
        return Vec::new();
    }
    inner.split('/').map(str::to_owned).collect()
}

#[cfg(test)]
mod tests {
    use super::{SourceFile, check_depth, module_of, parse_file};

    #[test]
    fn a_text_that_is_too_deep_is_refused_also_if_a_bracket_is_never_closed() {
        let nested = "(".repeat(50_000) + &")".repeat(50_000);
        let error = check_depth("a.rs", &format!("\nfn a() {{ {nested}")).unwrap_err();
        assert_eq!((error.too_deep, error.line, error.column), (true, 2, 3009));
        let shallow = format!("fn a() {{ {}", "b(); ".repeat(5_000));
        assert_eq!(check_depth("a.rs", &shallow), Ok(()));

        let error = parse_file(&format!("fn a() {{ {nested} }}")).unwrap_err();
        assert!(error.to_string().contains("3000 levels"), "{error}");
    }

    #[test]
    fn a_bracket_without_its_other_half_is_shown_where_it_stands() {
        let missing = "fn a() {}\nfn b() {\n    a(\n}\n";
        let error = SourceFile::parse("src/lib.rs", missing).unwrap_err();
        assert_eq!((error.line, error.column), (4, 1));
        assert!(error.message.contains("never closed"), "{}", error.message);
        let open = "fn a() {}\nfn b() {\n";
        let error = SourceFile::parse("src/lib.rs", open).unwrap_err();
        assert_eq!((error.line, error.column), (2, 8));
    }

    #[test]
    fn a_file_s_path_gives_its_module() {
        assert_eq!(module_of("src/lib.rs"), Vec::<String>::new());
        assert_eq!(module_of("src/wire.rs"), ["wire"]);
        assert_eq!(module_of("src/wire/mod.rs"), ["wire"]);
        assert_eq!(module_of("src/wire/frame.rs"), ["wire", "frame"]);
    }
}
