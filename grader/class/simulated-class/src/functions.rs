//! Locates a crate's functions, so that they can be removed or stubbed out.

use std::ops::Range;

use source::SourceTree;
use syn::spanned::Spanned;
use syn::visit::Visit;

/// A function with a body.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Function {
    pub(crate) file: String,
    /// The type that a method belongs to.
    pub(crate) owner: Option<String>,
    pub(crate) name: String,
    /// The byte range of the whole item, including its documentation.
    pub(crate) whole: Range<usize>,
    /// The byte range of the body, including its braces.
    pub(crate) body: Range<usize>,
    /// Whether it is part of a trait implementation.
    pub(crate) in_trait_impl: bool,
}

impl Function {
    /// Returns the name, qualified by its type for a method, as in `VectorClock::merge`.
    pub(crate) fn path(&self) -> String {
        match &self.owner {
            Some(owner) => format!("{owner}::{}", self.name),
            None => self.name.clone(),
        }
    }
}

/// Returns the functions in `tree` whose bodies can be replaced with `todo!()`.
pub(crate) fn find_all(tree: &SourceTree) -> Vec<Function> {
    let mut functions = Vec::new();
    for file in tree.files() {
        let mut finder = Finder {
            file: &file.path,
            text: &file.text,
            owner: None,
            in_trait_impl: false,
            functions: &mut functions,
        };
        finder.visit_file(&file.ast);
    }
    functions
}

struct Finder<'a> {
    file: &'a str,
    text: &'a str,
    owner: Option<String>,
    in_trait_impl: bool,
    functions: &'a mut Vec<Function>,
}

impl Finder<'_> {
    fn add(&mut self, signature: &syn::Signature, whole: &impl Spanned, body: &syn::Block) {
        // `todo!()` can break the build in a `const fn`, or in one that returns `impl Trait`.
        let output = &self.text[signature.output.span().byte_range()];
        if signature.constness.is_some() || output.contains("impl ") {
            return;
        }
        self.functions.push(Function {
            file: self.file.to_owned(),
            owner: self.owner.clone(),
            name: signature.ident.to_string(),
            whole: whole.span().byte_range(),
            body: body.span().byte_range(),
            in_trait_impl: self.in_trait_impl,
        });
    }
}

impl<'ast> Visit<'ast> for Finder<'_> {
    fn visit_item_impl(&mut self, item: &'ast syn::ItemImpl) {
        let syn::Type::Path(self_type) = &*item.self_ty else {
            return;
        };
        self.owner = self_type
            .path
            .segments
            .last()
            .map(|last| last.ident.to_string());
        self.in_trait_impl = item.trait_.is_some();
        syn::visit::visit_item_impl(self, item);
        self.owner = None;
        self.in_trait_impl = false;
    }

    // Neither visitor recurses, so nested functions count as part of the enclosing body.
    fn visit_impl_item_fn(&mut self, item: &'ast syn::ImplItemFn) {
        self.add(&item.sig, item, &item.block);
    }

    fn visit_item_fn(&mut self, item: &'ast syn::ItemFn) {
        self.add(&item.sig, item, &item.block);
    }
}

/// Returns the function whose body contains every difference between two versions of `file`.
pub(crate) fn changed<'a>(
    functions: &'a [Function],
    file: &str,
    before: &str,
    after: &str,
) -> Option<&'a Function> {
    let old = before.as_bytes();
    let new = after.as_bytes();
    let start = old.iter().zip(new).take_while(|(a, b)| a == b).count();
    let max_suffix_len = old.len().min(new.len()) - start;
    let same_at_the_end = old.iter().rev().zip(new.iter().rev());
    let end = old.len()
        - same_at_the_end
            .take(max_suffix_len)
            .take_while(|(a, b)| a == b)
            .count();
    functions.iter().find(|function| {
        function.file == file && function.body.start < start && end < function.body.end
    })
}

#[cfg(test)]
mod tests {
    use source::{Files, SourceTree};

    use super::{Function, changed, find_all};

    const TEXT: &str = "fn a() -> u8 {\n    1\n}\n\nstruct S;\n\nimpl S {\n    /// Two.\n    fn \
                        b() -> u8 {\n        fn inner() {}\n        2\n    }\n    const fn c() \
                        {}\n}\n\nfn d() -> impl Copy {\n    3\n}\n";

    #[test]
    fn a_change_inside_one_body_is_found() {
        let files = Files::from([("src/lib.rs".to_owned(), TEXT.to_owned())]);
        let functions = find_all(&SourceTree::parse(&files).unwrap());
        let names: Vec<String> = functions.iter().map(Function::path).collect();
        assert_eq!(names, ["a", "S::b"]);
        let whole = &TEXT[functions[1].whole.clone()];
        assert!(whole.starts_with("/// Two.") && whole.ends_with("2\n    }"));

        let name_of = |from: &str, to: &str| {
            let after = TEXT.replace(from, to);
            changed(&functions, "src/lib.rs", TEXT, &after).map(Function::path)
        };
        assert_eq!(name_of("    1", "    10"), Some("a".to_owned()));
        assert_eq!(
            name_of("        2", "        2 + 2"),
            Some("S::b".to_owned())
        );
        assert_eq!(name_of("struct S;", "struct S {}"), None);
        assert_eq!(name_of("u8", "u16"), None, "two functions differ");
    }
}
