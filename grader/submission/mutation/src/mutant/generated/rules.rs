//! The small changes that are made in one function body.

use std::collections::BTreeSet;
use std::ops::Range;

use source::Edit;
use syn::spanned::Spanned;
use syn::visit::{self, Visit};

/// The innermost statement or match arm around a change. A run that does not get there cannot
/// notice the change.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Site {
    Statement { start: usize },
    Arm { start: usize, end: usize },
}

pub(super) struct Mutation {
    pub(super) edit: Edit,
    pub(super) words: String,
    pub(super) site: Site,
}

/// Lists the mutations of one function body. `constants` names the reference's constants.
pub(super) fn mutations(body: &str, constants: &BTreeSet<&str>) -> Vec<Mutation> {
    let Ok(block) = syn::parse_str::<syn::Block>(body) else {
        return Vec::new();
    };
    let start = block.brace_token.span.open().byte_range().end;
    let mut rules = Rules {
        text: body,
        constants,
        site: Site::Statement { start },
        changes: Vec::new(),
    };
    rules.visit_block(&block);
    if !block.stmts.is_empty() {
        let early = " return ::core::default::Default::default(); ";
        rules.replace(
            start..start,
            early,
            "the function returns a default at once".to_owned(),
        );
    }
    rules.changes
}

struct Rules<'a> {
    text: &'a str,
    constants: &'a BTreeSet<&'a str>,
    site: Site,
    changes: Vec<Mutation>,
}

impl Rules<'_> {
    fn replace(&mut self, range: Range<usize>, by: &str, words: String) {
        let edit = Edit::replace(range, by);
        let site = self.site;
        self.changes.push(Mutation { edit, words, site });
    }

    fn change_constant(&mut self, expression: &syn::Expr) -> Option<()> {
        let by = match expression {
            syn::Expr::Lit(literal) => match &literal.lit {
                syn::Lit::Bool(truth) => (!truth.value).to_string(),
                syn::Lit::Int(number) => {
                    let next = number.base10_parse::<u64>().ok()?.checked_add(1)?;
                    format!("{next}{}", number.suffix())
                }
                syn::Lit::Float(number) => {
                    let next = number.base10_parse::<f64>().ok()? + 1.0;
                    format!("{next:?}{}", number.suffix())
                }
                _ => return None,
            },
            syn::Expr::Path(path) => {
                let name = path.path.segments.last()?.ident.to_string();
                if !self.constants.contains(name.as_str()) {
                    return None;
                }
                format!("{} / 2", &self.text[path.span().byte_range()])
            }
            _ => return None,
        };
        let range = expression.span().byte_range();
        let words = format!("`{}` becomes `{by}`", &self.text[range.clone()]);
        self.replace(range, &format!("({by})"), words);
        Some(())
    }

    /// Removes an arm if a later one can match its values, and otherwise empties its body.
    fn change_arm(&mut self, arm: &syn::Arm, has_fallback: bool) {
        let whole = arm.span().byte_range();
        let head = self.text[whole.start..arm.fat_arrow_token.span().byte_range().start].trim();
        if has_fallback || matches!(arm.pat, syn::Pat::Guard(_)) {
            self.replace(whole, "", format!("the arm `{head}` is left out"));
        } else if matches!(
            *arm.body,
            syn::Expr::Call(_)
                | syn::Expr::MethodCall(_)
                | syn::Expr::Assign(_)
                | syn::Expr::Await(_)
                | syn::Expr::Try(_)
        ) {
            let words = format!("the arm `{head}` does nothing");
            self.replace(arm.body.span().byte_range(), "()", words);
        }
    }

    fn break_after_first_round(&mut self, body: &syn::Block) {
        let end = body.brace_token.span.close().byte_range().start;
        let change = "the loop stops after its first round".to_owned();
        self.replace(end..end, "; break; ", change);
    }
}

/// Returns the operator that a mutant uses instead of this one.
fn mutated_operator(operator: &syn::BinOp) -> Option<&'static str> {
    use syn::BinOp;
    Some(match operator {
        BinOp::Lt(_) => "<=",
        BinOp::Le(_) => "<",
        BinOp::Gt(_) => ">=",
        BinOp::Ge(_) => ">",
        BinOp::Eq(_) => "!=",
        BinOp::Ne(_) => "==",
        BinOp::And(_) => "||",
        BinOp::Or(_) => "&&",
        BinOp::Add(_) => "-",
        BinOp::Sub(_) => "+",
        BinOp::AddAssign(_) => "-=",
        BinOp::SubAssign(_) => "+=",
        _ => return None,
    })
}

impl<'ast> Visit<'ast> for Rules<'_> {
    fn visit_expr_binary(&mut self, binary: &'ast syn::ExprBinary) {
        if let Some(by) = mutated_operator(&binary.op) {
            let range = binary.op.span().byte_range();
            let change = format!("`{}` becomes `{by}`", &self.text[range.clone()]);
            self.replace(range, by, change);
        }
        visit::visit_expr_binary(self, binary);
    }

    fn visit_stmt(&mut self, statement: &'ast syn::Stmt) {
        let start = statement.span().byte_range().start;
        let outer = std::mem::replace(&mut self.site, Site::Statement { start });
        if let syn::Stmt::Expr(expression, Some(_)) = statement
            && !matches!(
                expression,
                syn::Expr::Return(_) | syn::Expr::Break(_) | syn::Expr::Continue(_)
            )
        {
            let range = statement.span().byte_range();
            let text = &self.text[range.clone()];
            let first = text.lines().next().unwrap_or_default();
            self.replace(range, "{}", format!("`{first}` is left out"));
        }
        visit::visit_stmt(self, statement);
        self.site = outer;
    }

    fn visit_expr(&mut self, expression: &'ast syn::Expr) {
        self.change_constant(expression);
        visit::visit_expr(self, expression);
    }

    fn visit_expr_match(&mut self, choice: &'ast syn::ExprMatch) {
        self.visit_expr(&choice.expr);
        let wildcard = choice
            .arms
            .iter()
            .position(|arm| matches!(arm.pat, syn::Pat::Wild(_)));
        for (index, arm) in choice.arms.iter().enumerate() {
            self.visit_pat(&arm.pat);
            let Range { start, end } = arm.body.span().byte_range();
            let outer = std::mem::replace(&mut self.site, Site::Arm { start, end });
            self.change_arm(arm, wildcard > Some(index));
            self.visit_expr(&arm.body);
            self.site = outer;
        }
    }

    fn visit_expr_if(&mut self, branch: &'ast syn::ExprIf) {
        let is_plain = !matches!(*branch.cond, syn::Expr::Let(_) | syn::Expr::Binary(_));
        if is_plain {
            let range = branch.cond.span().byte_range();
            let condition = &self.text[range.clone()];
            let by = format!("!({condition})");
            let change = format!("`if {condition}` is negated");
            self.replace(range, &by, change);
        }
        visit::visit_expr_if(self, branch);
    }

    fn visit_expr_for_loop(&mut self, each: &'ast syn::ExprForLoop) {
        self.break_after_first_round(&each.body);
        visit::visit_expr_for_loop(self, each);
    }

    fn visit_expr_while(&mut self, while_: &'ast syn::ExprWhile) {
        self.break_after_first_round(&while_.body);
        visit::visit_expr_while(self, while_);
    }

    // A macro's arguments are only tokens, and items inside a function have bodies of their own.
    fn visit_item(&mut self, _: &'ast syn::Item) {}
}
