//! Helps to explain why a test passes on the default-value stub, by finding the values that the
//! stub returns to it.

use std::collections::BTreeMap;

use source::Files;
use source::syntax::functions_of;

/// Returns the name and return value of each function in `stub` that `test` calls, in the order of
/// the calls. `hidden` contains the test's file.
pub(super) fn called_by(test: &str, hidden: &Files, stub: &Files) -> Vec<(String, String)> {
    let Some((file, name)) = test.rsplit_once("::") else {
        return Vec::new();
    };
    let text = hidden.get(&format!("{}.rs", file.replace("::", "/")));
    let body = text
        .and_then(|text| body_of(text, name))
        .unwrap_or_default();
    let values = stub.values().flat_map(|text| returned_values(text));
    let by_name: BTreeMap<_, _> = values.collect();
    let mut called: Vec<_> = by_name.into_iter().collect();
    let place = |name: &String| body.find(&format!("{name}("));
    called.retain(|(name, _)| place(name).is_some());
    called.sort_by_key(|(name, _)| place(name));
    called
}

/// The functions that return a value which fits on one line, with that value.
fn returned_values(text: &str) -> Vec<(String, String)> {
    let Ok(file) = syn::parse_str::<syn::File>(text) else {
        return Vec::new();
    };
    let returned = |(signature, body): (&syn::Signature, &syn::Block)| {
        let inside = text[body.brace_token.span.join().byte_range()].trim_matches(['{', '}']);
        let value = inside.trim();
        let returns = !matches!(signature.output, syn::ReturnType::Default);
        (returns && !value.contains("todo!") && !value.contains('\n'))
            .then(|| (signature.ident.to_string(), value.to_owned()))
    };
    functions_of(&file)
        .into_iter()
        .filter_map(returned)
        .collect()
}

fn body_of(text: &str, name: &str) -> Option<String> {
    let file = syn::parse_str::<syn::File>(text).ok()?;
    let function = file.items.iter().find_map(|item| match item {
        syn::Item::Fn(function) if function.sig.ident == name => Some(function),
        _ => None,
    })?;
    Some(text[function.block.brace_token.span.join().byte_range()].to_owned())
}

#[cfg(test)]
mod tests {
    use source::Files;

    use super::called_by;

    #[test]
    fn the_stub_values_that_a_test_sees_are_found() {
        let files = |path: &str, text: &str| Files::from([(path.to_owned(), text.to_owned())]);
        let hidden = files(
            "votes.rs",
            "fn t() { assert!(!is_decided(1, majority(3))); }",
        );
        let stub = files(
            "src/lib.rs",
            "pub fn majority(n: usize) -> usize {\n    0\n}\npub fn is_decided() -> bool {\n    \
             false\n}\n",
        );
        let found = called_by("votes::t", &hidden, &stub);
        let expected = [("is_decided", "false"), ("majority", "0")];
        assert_eq!(
            found,
            expected.map(|(name, value)| (name.to_owned(), value.to_owned()))
        );
    }
}
