//! Checks that functions and methods exist and have the right signatures.

use syn::{FnArg, ReceiverKind, ReturnType, Signature, Type, Visibility};

use super::super::model::{Function, Methods, text, type_name};
use super::super::modules::{Namespace, ROOT};
use super::super::shape::{Scope, Shape, differ};
use super::checker::Checker;

impl Checker<'_> {
    pub(super) fn check_free_function(&mut self, item: &Function) {
        let name = item.sig.ident.to_string();
        let survey = self.survey;
        let Some(found) = survey.definition(&survey.functions, &name, Namespace::Values) else {
            return;
        };
        let contract = self.contract_scope(&[&item.sig.generics]);
        let submitted = self.submission_scope(&[&found.ast.sig.generics]);
        let difference = signature_difference(&item.sig, &contract, &found.ast.sig, &submitted);
        if let Some(difference) = difference {
            let remedy = format!("write `{}`", declaration(item));
            let message = format!("`{name}` {difference}");
            self.report(name, Some(&found.place), message, remedy);
        }
    }

    pub(super) fn check_methods(&mut self, block: &Methods) {
        let Some(owner) = type_name(&block.self_ty).filter(|name| !self.missing.contains(name))
        else {
            return;
        };
        for function in &block.functions {
            self.check_method(&owner, block, function);
        }
    }

    fn check_method(&mut self, owner: &str, block: &Methods, item: &Function) {
        let name = item.sig.ident.to_string();
        let path = format!("{owner}::{name}");
        let methods = self.survey.methods_of(owner);
        let mut submitted = methods.clone();
        submitted.retain(|found| found.ast.function.sig.ident == name);
        // If several `impl` blocks define the method, syntax cannot tell which one applies.
        let [found] = submitted.as_slice() else {
            if submitted.is_empty()
                && !self.survey.has_macros
                && !self.comes_from_a_trait(owner, &name)
            {
                let names: Vec<String> = methods
                    .iter()
                    .map(|found| found.ast.function.sig.ident.to_string())
                    .collect();
                let near = self.misspelling_of(&path, &names);
                self.report_missing_method(&path, item, near);
            }
            return;
        };
        let too_private =
            visibility_problem(&item.vis, &found.ast.function.vis, found.module == ROOT);
        let mut contract = self.contract_scope(&[&block.generics, &item.sig.generics]);
        contract.self_ty = Some(
            self.contract_scope(&[&block.generics])
                .shape(&block.self_ty),
        );
        let method = &found.ast;
        let mut scope = self.submission_scope(&[&method.generics, &method.function.sig.generics]);
        scope.self_ty = Some(
            self.submission_scope(&[&method.generics])
                .shape(&method.self_ty),
        );
        let difference =
            signature_difference(&item.sig, &contract, &found.ast.function.sig, &scope);
        let (message, wanted) = match (difference, too_private) {
            (Some(difference), _) => (difference, declaration(item)),
            (None, Some(VisibilityProblem { message, required })) => (
                message.to_owned(),
                format!("{required} {}", text(&item.sig)),
            ),
            (None, None) => return,
        };
        let remedy = format!("write `{wanted}`");
        let message = format!("`{path}` {message}");
        self.report(path, Some(&found.place), message, remedy);
    }

    fn report_missing_method(&mut self, path: &str, item: &Function, near: Option<&str>) {
        let message = format!("`{path}` is missing");
        let remedy = match near {
            Some(near) => format!(
                "did you mean your `{near}`? The contract says `{}`",
                declaration(item)
            ),
            None => format!("write `{}`", declaration(item)),
        };
        self.report(path, None, message, remedy);
    }

    /// Whether a trait implementation for `owner` defines a method with this name.
    fn comes_from_a_trait(&self, owner: &str, method: &str) -> bool {
        let may_be_the_owner = self.survey.may_mean(owner);
        self.survey.implementations.iter().any(|found| {
            type_name(&found.ast.self_ty).is_some_and(|name| may_be_the_owner(&name))
                && found
                    .ast
                    .items
                    .iter()
                    .any(|item| matches!(item, syn::ImplItem::Fn(item) if item.sig.ident == method))
        })
    }
}

/// Describes an item that is less visible than the tests need.
pub(super) struct VisibilityProblem {
    /// The end of a sentence that starts with the item's name.
    pub(super) message: &'static str,
    /// The visibility to write instead.
    pub(super) required: &'static str,
}

/// Checks that an item is visible enough. Items that are private in the contract must still be
/// visible to the tests in the crate's root.
pub(super) fn visibility_problem(
    contract: &Visibility,
    submitted: &Visibility,
    in_root: bool,
) -> Option<VisibilityProblem> {
    match (contract, submitted) {
        (Visibility::Public(_), Visibility::Public(_)) => None,
        (Visibility::Public(_), _) => Some(VisibilityProblem {
            message: "is not public",
            required: "pub",
        }),
        (_, Visibility::Inherited) if !in_root => Some(VisibilityProblem {
            message: "is not visible throughout your crate, but the tests use it",
            required: "pub(crate)",
        }),
        _ => None,
    }
}

/// Formats the function's signature as the contract declares it.
pub(super) fn declaration(item: &Function) -> String {
    format!("{} {}", text(&item.vis), text(&item.sig))
        .trim()
        .to_owned()
}

/// Describes the first certain difference between two signatures. The text completes a sentence
/// that starts with the function's name.
pub(super) fn signature_difference(
    contract: &Signature,
    contract_scope: &Scope<'_>,
    submitted: &Signature,
    submission_scope: &Scope<'_>,
) -> Option<String> {
    async_difference(contract, submitted)
        .or_else(|| receiver_difference(contract, submitted))
        .or_else(|| parameter_difference(contract, contract_scope, submitted, submission_scope))
        .or_else(|| output_difference(contract, contract_scope, submitted, submission_scope))
        .or_else(|| {
            let lost = contract.constness.is_some() && submitted.constness.is_none();
            lost.then(|| "is not `const`; the contract says `const fn`".to_owned())
        })
}

fn async_difference(contract: &Signature, submitted: &Signature) -> Option<String> {
    match (contract.asyncness.is_some(), submitted.asyncness.is_some()) {
        (true, false) if !may_be_a_future(&submitted.output) => {
            Some("is not `async`; the contract says `async fn`".to_owned())
        }
        (false, true) if !may_be_a_future(&contract.output) => {
            Some("is `async`; the contract says `fn`".to_owned())
        }
        _ => None,
    }
}

/// Whether a return type may be a future: `impl Future`, a boxed one, or an alias for one.
fn may_be_a_future(output: &ReturnType) -> bool {
    match output {
        ReturnType::Default => false,
        ReturnType::Type(_, ty) => match &**ty {
            Type::ImplTrait(_) => true,
            Type::Path(path) => path.path.segments.last().is_some_and(|last| {
                let name = last.ident.to_string();
                name == "Pin" || name.ends_with("Future") || name.ends_with("Fut")
            }),
            _ => false,
        },
    }
}

/// Describes how a method takes `self`. Returns `None` if only the compiler can tell.
fn describe_receiver(sig: &Signature) -> Option<&'static str> {
    let Some(receiver) = sig.receiver() else {
        return Some("no `self`");
    };
    match &receiver.kind {
        ReceiverKind::Value => Some("`self`"),
        ReceiverKind::Reference(_, _, None) => Some("`&self`"),
        ReceiverKind::Reference(_, _, Some(_)) => Some("`&mut self`"),
        ReceiverKind::Typed(_, ty) => match &**ty {
            Type::Reference(ty) if is_self(&ty.elem) => Some(if ty.mutability.is_some() {
                "`&mut self`"
            } else {
                "`&self`"
            }),
            ty if is_self(ty) => Some("`self`"),
            _ => None,
        },
        _ => None,
    }
}

fn is_self(ty: &Type) -> bool {
    matches!(ty, Type::Path(path) if path.path.is_ident("Self"))
}

fn receiver_difference(contract: &Signature, submitted: &Signature) -> Option<String> {
    let wanted = describe_receiver(contract)?;
    let found = describe_receiver(submitted)?;
    (wanted != found).then(|| format!("takes {found}; the contract says {wanted}"))
}

fn typed_parameters(sig: &Signature) -> Vec<&syn::PatType> {
    sig.inputs
        .iter()
        .filter_map(|input| match input {
            FnArg::Typed(input) => Some(input),
            FnArg::Receiver(_) => None,
        })
        .collect()
}

fn parameter_difference(
    contract: &Signature,
    contract_scope: &Scope<'_>,
    submitted: &Signature,
    submission_scope: &Scope<'_>,
) -> Option<String> {
    let wanted = typed_parameters(contract);
    let found = typed_parameters(submitted);
    if wanted.len() != found.len() {
        return Some(format!(
            "takes {}; the contract says {}: `{}`",
            describe_parameter_count(found.len()),
            describe_parameter_count(wanted.len()),
            text(contract)
        ));
    }
    for (wanted, found) in wanted.iter().zip(&found) {
        let shape = submission_scope.shape(&found.ty);
        if differ(&contract_scope.shape(&wanted.ty), &shape) {
            return Some(format!(
                "takes `{}` as `{}`; the contract says `{}`",
                text(&found.pat),
                text(&found.ty),
                text(&wanted.ty)
            ));
        }
    }
    None
}

fn describe_parameter_count(parameters: usize) -> String {
    match parameters {
        0 => "no parameter".to_owned(),
        1 => "1 parameter".to_owned(),
        more => format!("{more} parameters"),
    }
}

fn output_difference(
    contract: &Signature,
    contract_scope: &Scope<'_>,
    submitted: &Signature,
    submission_scope: &Scope<'_>,
) -> Option<String> {
    // If only one side is `async`, the other returns a future by hand. We leave its output type to
    // the compiler.
    if contract.asyncness.is_some() != submitted.asyncness.is_some() {
        return None;
    }
    let shape = |sig: &Signature, scope: &Scope<'_>| match &sig.output {
        ReturnType::Default => Shape::Tuple(Vec::new()),
        ReturnType::Type(_, ty) => scope.shape(ty),
    };
    let found = describe_output(&submitted.output);
    let wanted = describe_output(&contract.output);
    differ(
        &shape(contract, contract_scope),
        &shape(submitted, submission_scope),
    )
    .then(|| format!("returns {found}; the contract says {wanted}"))
}

fn describe_output(output: &ReturnType) -> String {
    match output {
        ReturnType::Default => "nothing".to_owned(),
        ReturnType::Type(_, ty) => format!("`{}`", text(&**ty)),
    }
}
