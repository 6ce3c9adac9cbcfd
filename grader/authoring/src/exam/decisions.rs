//! Whether a function decides something, and in which lines.

use syn::spanned::Spanned;
use syn::visit::{self, Visit};
use syn::{BinOp, Expr};

/// Methods that compare in place of an operator.
const COMPARING: [&str; 8] = [
    "max",
    "min",
    "cmp",
    "partial_cmp",
    "contains",
    "contains_key",
    "retain",
    "filter",
];

#[derive(Default)]
struct Survey {
    /// The line of each `if`, `match`, `while` and `let … else`.
    branches: Vec<usize>,
    comparisons: Vec<usize>,
    has_effect: bool,
}

/// The lines in which the function branches or compares. There are none if it only returns,
/// converts or stores a value: a function without effects must compare at least twice, since a
/// getter often checks one bound or matches on its state.
pub(super) fn lines(signature: &syn::Signature, body: &syn::Block) -> Vec<usize> {
    let mut survey = Survey::default();
    survey.visit_signature(signature);
    survey.visit_block(body);
    if signature.ident == "fmt" || !(survey.has_effect || survey.comparisons.len() >= 2) {
        return Vec::new();
    }
    [survey.branches, survey.comparisons].concat()
}

impl Visit<'_> for Survey {
    fn visit_signature(&mut self, signature: &syn::Signature) {
        let inputs = quote::ToTokens::to_token_stream(&signature.inputs).to_string();
        self.has_effect |= signature.asyncness.is_some() || inputs.contains("mut ");
    }

    fn visit_local(&mut self, local: &syn::Local) {
        if local.init.as_ref().is_some_and(|it| it.diverge.is_some()) {
            self.branches.push(local.let_token.span.start().line);
        }
        visit::visit_local(self, local);
    }

    fn visit_expr(&mut self, expression: &Expr) {
        let line = |token: &dyn Spanned| token.span().start().line;
        match expression {
            Expr::If(it) => self.branches.push(line(&it.if_token)),
            Expr::Match(it) => self.branches.push(line(&it.match_token)),
            Expr::While(it) => self.branches.push(line(&it.while_token)),
            Expr::Binary(it)
                if matches!(
                    it.op,
                    BinOp::Eq(_)
                        | BinOp::Ne(_)
                        | BinOp::Lt(_)
                        | BinOp::Le(_)
                        | BinOp::Gt(_)
                        | BinOp::Ge(_)
                ) =>
            {
                self.comparisons.push(line(&it.op));
            }
            Expr::MethodCall(it) if COMPARING.iter().any(|name| it.method == name) => {
                self.comparisons.push(line(&it.method));
            }
            // Behind a lock, `&self` is enough to change the state.
            Expr::Assign(_) => self.has_effect = true,
            _ => {}
        }
        visit::visit_expr(self, expression);
    }
}
