//! The attribute `#[test_kit::test]`. Rust requires a separate package for it.

use proc_macro::{Delimiter, Group, TokenStream, TokenTree};

/// Declares a test that is reported if it hangs.
///
/// An `async` test runs on a single-threaded tokio runtime. To pause its clock, write
/// `#[test_kit::test(start_paused = true)]`.
#[proc_macro_attribute]
pub fn test(options: TokenStream, function: TokenStream) -> TokenStream {
    let tokens: Vec<TokenTree> = function.into_iter().collect();
    let position = |word: &str| tokens.iter().position(|token| is_word(token, word));
    let Some(keyword) = position("fn") else {
        return code("compile_error!(\"`#[test_kit::test]` belongs on a function\");");
    };
    let start = position("async").unwrap_or(keyword);
    let name = &tokens[keyword + 1];

    // The function moves into a test with the same name and attributes, which starts the time limit
    // and calls it. The limit therefore also covers the shutdown of a runtime.
    let mut body = code(&format!(
        "let _limit = ::test_kit::TimeLimit::start(::core::module_path!(), \"{name}\");"
    ));
    if start < keyword {
        body.extend(code(&format!(
            "#[::tokio::main(flavor = \"current_thread\", {options})]"
        )));
    } else if !options.is_empty() {
        return code("compile_error!(\"only an `async` test takes options\");");
    }
    body.extend(tokens[start..].iter().cloned());
    body.extend(code(&format!("{name}()")));

    let mut test = code("#[::core::prelude::v1::test]");
    test.extend(tokens[..start].iter().cloned());
    test.extend(tokens[keyword..tokens.len() - 1].iter().cloned());
    test.extend([TokenTree::from(Group::new(Delimiter::Brace, body))]);
    test
}

fn is_word(token: &TokenTree, word: &str) -> bool {
    matches!(token, TokenTree::Ident(ident) if ident.to_string() == word)
}

fn code(text: &str) -> TokenStream {
    text.parse().expect("the generated code is valid")
}
