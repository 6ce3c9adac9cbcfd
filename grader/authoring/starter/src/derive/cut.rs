//! Computes the edits that turn a file of the reference into a file of the starter.

use std::ops::Range;

use quote::ToTokens;
use source::lexed::Lexed;
use source::syntax::child;
use source::{Edit, SourceFile, attributes_of};
use syn::spanned::Spanned;

use super::bodies::{Filling, fill};
use super::comments::{empty_sections, extend_to_lines};
use super::error::Problem;
use super::fields;
use super::marks::given_comment;
use super::owner::Owner;
use super::parameters;
use super::retention::{Retention, RetentionPlan};
use super::type_index::TypeIndex;

/// The edits for one file, and the problems that were found in it.
#[derive(Default)]
pub(super) struct Cut {
    pub(super) edits: Vec<Edit>,
    /// Whether any of the author's own function bodies remain.
    pub(super) keeps_bodies: bool,
    pub(super) problems: Vec<Problem>,
}

pub(super) fn cut(
    file: &SourceFile,
    lexed: &Lexed<'_>,
    starter_ranges: &[Range<usize>],
    plan: &RetentionPlan,
    type_index: &TypeIndex,
    filling: Filling<'_>,
) -> Cut {
    let mut cutter = Cutter {
        file,
        lexed,
        starter_ranges,
        plan,
        type_index,
        filling,
        cut: Cut::default(),
    };
    cutter.cut_items(&file.ast.items, &file.module);
    let mut cut = cutter.cut;
    cut.edits
        .extend(empty_sections(lexed, &cut.edits, starter_ranges));
    cut
}

struct Cutter<'a> {
    file: &'a SourceFile,
    lexed: &'a Lexed<'a>,
    /// The byte ranges of the text that came from `// starter:` lines.
    starter_ranges: &'a [Range<usize>],
    plan: &'a RetentionPlan,
    type_index: &'a TypeIndex,
    filling: Filling<'a>,
    cut: Cut,
}

impl Cutter<'_> {
    fn cut_items(&mut self, items: &[syn::Item], module: &[String]) {
        for item in items {
            let had_bodies = self.cut.keeps_bodies;
            if self.handle_removed_or_given(item, attributes_of(item)) {
                // These have no function body here, so they need no trait to be imported.
                if let syn::Item::Struct(_) | syn::Item::Mod(syn::ItemMod { content: None, .. }) =
                    item
                {
                    self.cut.keeps_bodies = had_bodies;
                }
                continue;
            }
            let free = Owner {
                module: module.to_vec(),
                ..Owner::default()
            };
            match item {
                syn::Item::Fn(item) => self.replace_body(item, &item.sig, &item.block, &free),
                syn::Item::Impl(item) => self.cut_impl(item, module),
                syn::Item::Trait(item) => self.cut_default_methods(item, &free),
                syn::Item::Mod(item) => {
                    if let Some((_, items)) = &item.content {
                        self.cut_items(items, &child(module, &item.ident));
                    }
                }
                // Students never see the stub, whose empty values may need the private fields.
                syn::Item::Struct(item) if self.filling == Filling::Todo => {
                    let kept = &self.plan.kept;
                    let edits = fields::cut_private(item, self.lexed, self.starter_ranges, kept);
                    self.cut.edits.extend(edits);
                }
                syn::Item::Const(item) => self.check_constant(&item.expr),
                syn::Item::Static(item) => self.check_constant(&item.expr),
                _ => {}
            }
        }
    }

    fn cut_impl(&mut self, block: &syn::ItemImpl, module: &[String]) {
        let owner = Owner::of_impl(block, module);
        for member in &block.items {
            match member {
                syn::ImplItem::Fn(f) if !self.handle_removed_or_given(f, &f.attrs) => {
                    self.replace_body(f, &f.sig, &f.block, &owner);
                }
                syn::ImplItem::Const(c) if !self.handle_removed_or_given(c, &c.attrs) => {
                    self.check_constant(&c.expr);
                }
                syn::ImplItem::Type(t) => drop(self.handle_removed_or_given(t, &t.attrs)),
                _ => {}
            }
        }
    }

    fn cut_default_methods(&mut self, item: &syn::ItemTrait, owner: &Owner) {
        for member in &item.items {
            if let syn::TraitItem::Fn(f) = member
                && let Some(body) = &f.default
                && !self.handle_removed_or_given(f, &f.attrs)
            {
                self.replace_body(f, &f.sig, body, owner);
            }
        }
    }

    /// Deletes an item that is not kept, or the marker of one that is given. Returns `true` in both
    /// cases, since the item then needs no further edits.
    fn handle_removed_or_given(
        &mut self,
        item: &impl ToTokens,
        attributes: &[syn::Attribute],
    ) -> bool {
        match self.plan.retention_of(&self.file.path, item) {
            Retention::Removed => {
                let range = item.span().byte_range();
                let range = extend_to_lines(self.lexed, range, self.starter_ranges);
                self.cut.edits.push(Edit::replace(range, ""));
                true
            }
            retention => {
                let comment = given_comment(item, attributes, self.lexed);
                if let Some(comment) = &comment {
                    let range = self.lexed.line_start(comment.start)..comment.end + 1;
                    self.cut.edits.push(Edit::replace(range, ""));
                }
                let given = retention == Retention::Given || comment.is_some();
                self.cut.keeps_bodies |= given;
                given
            }
        }
    }

    fn replace_body(
        &mut self,
        item: &impl ToTokens,
        signature: &syn::Signature,
        block: &syn::Block,
        owner: &Owner,
    ) {
        let range = block.brace_token.span.join().byte_range();

        // `// starter:` lines with code are the new body. Mere comments go above the placeholder.
        let mut lines: Vec<String> = Vec::new();
        for inserted in self
            .starter_ranges
            .iter()
            .filter(|inserted| inserted.start >= range.start && inserted.end <= range.end)
        {
            if !self.lexed.tokens_in(inserted).is_empty() {
                self.cut.keeps_bodies = true;
                return;
            }
            let text = self.file.text[inserted.clone()].lines();
            lines.extend(
                text.map(|line| line.trim().to_owned())
                    .filter(|line| !line.is_empty()),
            );
        }

        let indent = {
            let start = signature.span().byte_range().start;
            let line = &self.file.text[self.lexed.line_start(start)..];
            line[..line.len() - line.trim_start().len()].to_owned()
        };
        let parameters = parameters::without_mut(&self.file.text, signature);
        self.cut.edits.extend(parameters);

        match fill(signature, owner, self.type_index, self.filling) {
            Some(body) if body.is_empty() && lines.is_empty() => {
                self.cut.edits.push(Edit::replace(range, "{}"));
            }
            Some(body) => {
                if !body.is_empty() {
                    lines.push(body);
                }
                let inner: String = lines
                    .iter()
                    .map(|line| format!("{indent}    {line}\n"))
                    .collect();
                self.cut
                    .edits
                    .push(Edit::replace(range, format!("{{\n{inner}{indent}}}")));
            }
            None => {
                let output = match &signature.output {
                    syn::ReturnType::Default => "",
                    syn::ReturnType::Type(_, ty) => &self.file.text[ty.span().byte_range()],
                };
                let name = &signature.ident;
                let message =
                    format!("`{name}` returns `{output}`, for which no body can be derived");
                let remedy = "put its body into a `// solution` region with a `// starter:` line \
                              that compiles";
                let offset = item.span().byte_range().start;
                self.cut.problems.push(Problem {
                    offset,
                    message,
                    remedy,
                });
            }
        }
    }

    /// Reports a constant whose value calls a function that will become `todo!()`, since evaluating
    /// it would fail at compile time.
    fn check_constant(&mut self, value: &syn::Expr) {
        if self.filling == Filling::Empty {
            return;
        }

        struct Calls(Vec<(usize, String)>);
        impl syn::visit::Visit<'_> for Calls {
            fn visit_expr_call(&mut self, call: &syn::ExprCall) {
                if let syn::Expr::Path(path) = &*call.func
                    && let Some(last) = path.path.segments.last()
                {
                    self.0
                        .push((path.span().byte_range().start, last.ident.to_string()));
                }
                syn::visit::visit_expr_call(self, call);
            }
        }

        let mut calls = Calls(Vec::new());
        syn::visit::Visit::visit_expr(&mut calls, value);
        for (offset, name) in calls.0 {
            if self.type_index.has_const_function(&name)
                && !self.plan.given_functions.contains(&name)
            {
                self.cut.problems.push(Problem {
                    offset,
                    message: format!("a constant is computed by `{name}`, which will be `todo!()`"),
                    remedy: "mark the function `// given`, or write the constant's value",
                });
            }
        }
    }
}
