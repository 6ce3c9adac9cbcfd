//! The changes that exams ask about. Each leaves out a check or a step, or moves a boundary, so the
//! ordinary case often keeps working. An edit is shown to the student as it is.

use std::ops::Range;

use source::Edit;
use syn::spanned::Spanned;
use syn::visit::{self, Visit};
use syn::{BinOp, Expr, Stmt};

use super::rules::{Mutation, Site};

/// A longer change would not leave room for its context on a sheet.
const MAX_LINES: usize = 7;
/// Methods with one argument that restrict their receiver, and usually keep its type.
const RESTRICTING_METHODS: [&str; 10] = [
    "chain",
    "filter",
    "max",
    "min",
    "or",
    "or_else",
    "skip",
    "take",
    "take_while",
    "then_with",
];
/// Methods that people confuse, each with the one that takes its place.
const CONFUSED_METHODS: [(&str, &str); 4] = [
    ("all", "any"),
    ("any", "all"),
    ("is_none_or", "is_some_and"),
    ("is_some_and", "is_none_or"),
];

/// Lists the mutations of one function body.
pub(super) fn mutations(body: &str) -> Vec<Mutation> {
    let mut rules = Rules {
        text: body,
        site: Site::Statement { start: 0 },
        changes: Vec::new(),
    };
    if let Ok(block) = syn::parse_str::<syn::Block>(body) {
        rules.visit_block(&block);
        let mut purpose = only_effect(&block);
        while let Some(statement) = purpose {
            rules.changes.retain(|it| it.edit.range != range(statement));
            purpose = match statement {
                Stmt::Expr(Expr::ForLoop(each), _) => only_effect(&each.body),
                _ => None,
            };
        }
    }
    rules.changes
}

/// Whether `code` does some work or adds some values, rather than being a check or a part of one.
pub fn is_step(code: &str) -> bool {
    match syn::parse_str(code) {
        Ok(Stmt::Expr(Expr::If(check), _)) => !is_guard(&check),
        Ok(_) => true,
        Err(_) => code.starts_with(".chain(") || code.starts_with(".or"),
    }
}

struct Rules<'a> {
    text: &'a str,
    site: Site,
    changes: Vec<Mutation>,
}

fn range(node: &impl Spanned) -> Range<usize> {
    node.span().byte_range()
}

fn is_jump(statement: &Stmt) -> bool {
    matches!(
        statement,
        Stmt::Expr(Expr::Return(_) | Expr::Break(_) | Expr::Continue(_), _)
    )
}

/// Whether the block of an `if` leaves the function or the loop.
fn is_guard(check: &syn::ExprIf) -> bool {
    check.then_branch.stmts.last().is_some_and(is_jump)
}

/// Returns the statement that does all the work of a function, if one does. Leaving that out would
/// break every call.
fn only_effect(body: &syn::Block) -> Option<&Stmt> {
    let mut effects = body.stmts.iter().filter(|statement| match statement {
        Stmt::Expr(Expr::If(check), _) => !is_guard(check),
        Stmt::Expr(Expr::ForLoop(_) | Expr::While(_) | Expr::Loop(_) | Expr::Match(_), _) => true,
        Stmt::Expr(_, semicolon) => semicolon.is_some() && !is_jump(statement),
        _ => false,
    });
    let first = effects.next()?;
    effects.next().is_none().then_some(first)
}

/// Whether a condition binds a name, which the code after it needs.
fn binds(condition: &Expr) -> bool {
    match condition {
        Expr::Binary(chain) => binds(&chain.left) || binds(&chain.right),
        other => matches!(other, Expr::Let(_)),
    }
}

impl Rules<'_> {
    fn replace(&mut self, range: Range<usize>, by: &str) {
        let old = &self.text[range.clone()];
        if old.lines().count() <= MAX_LINES {
            self.changes.push(Mutation {
                words: format!("`{old}` becomes `{by}`"),
                edit: Edit::replace(range, by),
                site: self.site,
            });
        }
    }

    fn remove(&mut self, range: Range<usize>) {
        self.replace(range, "");
    }
}

impl<'ast> Visit<'ast> for Rules<'_> {
    fn visit_stmt(&mut self, statement: &'ast Stmt) {
        let start = range(statement).start;
        let outer = std::mem::replace(&mut self.site, Site::Statement { start });
        match statement {
            Stmt::Expr(Expr::If(check), _) if check.else_branch.is_none() => {
                self.remove(range(statement));
                if !is_guard(check) && !binds(&check.cond) {
                    self.replace(range(&check.cond), "true");
                }
            }
            Stmt::Expr(_, Some(_)) if !is_jump(statement) => self.remove(range(statement)),
            _ => {}
        }
        visit::visit_stmt(self, statement);
        // Removing the only statement of an `if` is the same change as removing the `if`.
        if let Stmt::Expr(Expr::If(check), _) = statement
            && let ([only], None) = (&check.then_branch.stmts[..], &check.else_branch)
            && self.text[range(statement)].lines().count() <= MAX_LINES
        {
            self.changes.retain(|it| it.edit.range != range(only));
        }
        self.site = outer;
    }

    // The shorter of two branches is usually the special case, so that one is left out.
    fn visit_expr_if(&mut self, check: &'ast syn::ExprIf) {
        if let Some((_, otherwise)) = &check.else_branch
            && !binds(&check.cond)
        {
            let is_longer = range(&check.then_branch).len() > range(otherwise).len();
            self.replace(range(&check.cond), &is_longer.to_string());
        }
        visit::visit_expr_if(self, check);
    }

    fn visit_expr_binary(&mut self, binary: &'ast syn::ExprBinary) {
        let left = range(&binary.left);
        let operator = range(&binary.op);
        let right = range(&binary.right);
        match binary.op {
            BinOp::Lt(_) => self.replace(operator, "<="),
            BinOp::Le(_) => self.replace(operator, "<"),
            BinOp::Gt(_) => self.replace(operator, ">="),
            BinOp::Ge(_) => self.replace(operator, ">"),
            BinOp::BitOrAssign(_) | BinOp::BitAndAssign(_) => self.replace(operator, "="),
            BinOp::And(_) | BinOp::Or(_) => {
                let is_chain = matches!(&*binary.left, Expr::Binary(inner)
                    if matches!(inner.op, BinOp::And(_) | BinOp::Or(_)));
                if !is_chain && !binds(&binary.left) {
                    self.remove(left.start..operator.end);
                }
                if !binds(&binary.right) {
                    self.remove(operator.start..right.end);
                }
            }
            _ => {}
        }
        visit::visit_expr_binary(self, binary);
    }

    fn visit_expr_method_call(&mut self, call: &'ast syn::ExprMethodCall) {
        if call.args.len() == 1 && RESTRICTING_METHODS.iter().any(|name| call.method == name) {
            self.remove(range(&call.dot_token).start..range(call).end);
        }
        if (call.method == "max" || call.method == "min")
            && call
                .args
                .first()
                .is_some_and(|it| !matches!(it, Expr::Lit(_)))
        {
            self.replace(range(call), &self.text[range(&call.args)]);
        }
        if let Some((_, other)) = CONFUSED_METHODS.iter().find(|it| call.method == it.0)
            && call.args.len() == 1
        {
            self.replace(range(&call.method), other);
        }
        visit::visit_expr_method_call(self, call);
    }

    fn visit_expr_continue(&mut self, jump: &'ast syn::ExprContinue) {
        self.replace(range(&jump.continue_token), "break");
    }

    // Half of `a = a.max(b)` is a check, but the other half is the whole step.
    fn visit_expr_assign(&mut self, assignment: &'ast syn::ExprAssign) {
        visit::visit_expr_assign(self, assignment);
        let text = self.text;
        let value = range(&assignment.right);
        self.changes.retain(|Mutation { edit, .. }| {
            if edit.range.start < value.start || edit.range.end > value.end {
                return true;
            }
            let before = &text[value.start..edit.range.start];
            let new = [before, &edit.text, &text[edit.range.end..value.end]].concat();
            new.trim().trim_matches(['(', ')']) != &text[range(&assignment.left)]
        });
    }

    fn visit_arm(&mut self, arm: &'ast syn::Arm) {
        let Range { start, end } = range(&arm.body);
        let outer = std::mem::replace(&mut self.site, Site::Arm { start, end });
        let is_guarded = matches!(arm.pat, syn::Pat::Guard(_));
        if is_guarded {
            self.remove(range(arm));
        }
        self.visit_expr(&arm.body);
        self.site = outer;
        if is_guarded {
            self.visit_pat(&arm.pat);
        }
    }

    // An item inside a function has a body of its own.
    fn visit_item(&mut self, _: &'ast syn::Item) {}
}

#[cfg(test)]
mod tests {
    #[test]
    fn each_rule_leaves_out_one_thing_or_moves_one_boundary() {
        let body = "{
            if a < b && ready && let Some(c) = d { return false; }
            if late { count = count.max(n + 1); }
            if fits { commit(index) } else { 0 }
            match e { Some(f) if f.is_old() => {} _ => {} }
        }";
        let changes = super::mutations(body).into_iter();
        let changes: Vec<String> = changes.map(|change| change.words).collect();
        let expected = [
            "`if a < b && ready && let Some(c) = d { return false; }` becomes ``",
            "`a < b &&` becomes ``",
            "`&& ready` becomes ``",
            "`<` becomes `<=`",
            "`if late { count = count.max(n + 1); }` becomes ``",
            "`late` becomes `true`",
            "`count.max(n + 1)` becomes `n + 1`",
            "`fits` becomes `true`",
            "`Some(f) if f.is_old() => {}` becomes ``",
        ];
        assert_eq!(changes, expected);
    }

    #[test]
    fn a_step_is_told_from_a_check() {
        let steps = ["log.push(b);", "if late { count = 0; }", ".chain(rest)"];
        assert_eq!(steps.map(super::is_step), [true; 3]);
        let checks = ["if full { return; }", "&& ready", "|| old", ".max(n)", "<"];
        assert_eq!(checks.map(super::is_step), [false; 5]);
    }

    #[test]
    fn the_only_effect_of_a_function_stays() {
        let changes = super::mutations("{ if full { return; } let b = a; log.push(b); b }");
        let changes: Vec<String> = changes.into_iter().map(|change| change.words).collect();
        assert_eq!(changes, ["`if full { return; }` becomes ``"]);
        let count = "{ for key in keys { if let Some(n) = of(key) { *n += 1; } } }";
        assert!(super::mutations(count).is_empty());
    }
}
