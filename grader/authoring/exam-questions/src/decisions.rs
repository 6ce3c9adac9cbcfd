//! Whether a function decides something, and in which lines.

use syn::spanned::Spanned;
use syn::visit::{self, Visit};
use syn::{BinOp, Expr, ReceiverKind};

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
        let mut access = MutableAccess::default();
        for input in &signature.inputs {
            access.visit_fn_arg(input);
        }
        self.has_effect |= signature.asyncness.is_some() || access.is_found;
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
            Expr::Binary(it) if is_comparison(&it.op) => self.comparisons.push(line(&it.op)),
            Expr::MethodCall(it) if COMPARING.iter().any(|name| it.method == name) => {
                self.comparisons.push(line(&it.method));
            }
            // Behind a lock, `&self` is enough to change the state.
            Expr::Assign(_) => self.has_effect = true,
            Expr::Binary(it) if is_compound_assignment(&it.op) => self.has_effect = true,
            _ => {}
        }
        visit::visit_expr(self, expression);
    }
}

/// Searches a function's parameters for a mutable receiver or a mutable reference.
#[derive(Default)]
struct MutableAccess {
    is_found: bool,
}

impl Visit<'_> for MutableAccess {
    fn visit_receiver(&mut self, receiver: &syn::Receiver) {
        self.is_found |= receiver.mutability.is_some()
            || matches!(receiver.kind, ReceiverKind::Reference(_, _, Some(_)));
        visit::visit_receiver(self, receiver);
    }

    fn visit_type_reference(&mut self, reference: &syn::TypeReference) {
        self.is_found |= reference.mutability.is_some();
        visit::visit_type_reference(self, reference);
    }
}

fn is_comparison(operator: &BinOp) -> bool {
    matches!(
        operator,
        BinOp::Eq(_) | BinOp::Ne(_) | BinOp::Lt(_) | BinOp::Le(_) | BinOp::Gt(_) | BinOp::Ge(_)
    )
}

fn is_compound_assignment(operator: &BinOp) -> bool {
    matches!(
        operator,
        BinOp::AddAssign(_)
            | BinOp::SubAssign(_)
            | BinOp::MulAssign(_)
            | BinOp::DivAssign(_)
            | BinOp::RemAssign(_)
            | BinOp::BitXorAssign(_)
            | BinOp::BitAndAssign(_)
            | BinOp::BitOrAssign(_)
            | BinOp::ShlAssign(_)
            | BinOp::ShrAssign(_)
    )
}

#[cfg(test)]
mod tests {
    /// Returns the deciding lines of a function whose only branch is in line 2.
    fn lines(parameters: &str, statement: &str) -> Vec<usize> {
        let code = format!("fn step({parameters}) {{\nif late {{ {statement} }} }}");
        let function: syn::ImplItemFn = syn::parse_str(&code).unwrap();
        super::lines(&function.sig, &function.block)
    }

    #[test]
    fn every_assignment_is_an_effect() {
        for operator in [
            "=", "+=", "-=", "*=", "/=", "%=", "^=", "&=", "|=", "<<=", ">>=",
        ] {
            let statement = format!("self.lock().term {operator} 1");
            assert_eq!(lines("&self", &statement), [2], "{operator}");
        }
        assert!(lines("&self", "self.lock().term + 1").is_empty());
    }

    #[test]
    fn a_parameter_is_an_effect_only_if_it_gives_mutable_access() {
        for parameters in [
            "&mut self",
            "mut self",
            "self: Pin<&mut Self>",
            "log: &'a mut Log",
            "log: Option<&mut Log>",
        ] {
            assert_eq!(lines(parameters, "act()"), [2], "{parameters}");
        }
        for parameters in ["&self", "log: &Log", "mut count: u32", "azimut: f64"] {
            assert!(lines(parameters, "act()").is_empty(), "{parameters}");
        }
    }
}
