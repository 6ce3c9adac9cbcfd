//! Generates conformance probes: code that compiles only if a submission matches the contract.
//!
//! The probes are compiled with the hidden tests, as a module of the submission's crate. They use
//! fully qualified paths for external names, such as `::core::primitive::u64`, so that no alias,
//! import or item in the submission can change their meaning. They import the contract's own names
//! from the crate's root.

use proc_macro2::TokenStream;
use quote::{format_ident, quote};

use super::instance::DUMMY;
use super::model::{Contract, Item};
use super::resolve::{Names, exported_name};

mod claims;
mod data;
mod function;
mod lifetimes;
mod traits;

pub use claims::{Probe, Probes};

/// Generates the module that makes the compiler check `contract`.
///
/// Some items cannot be probed, such as a function with bounds that no known type satisfies. Those
/// are left to the tests.
pub fn probes(contract: &Contract) -> Probes {
    let names = traits::record_dummy_traits(contract, Names::new(contract));
    let mut out = Probes {
        code: String::new(),
        items: Vec::new(),
    };
    for name in contract.items.iter().filter_map(exported_name) {
        let ident = format_ident!("{name}");
        let claim = format!("`{name}` is public and reachable as `crate::{name}`");
        out.add(name, &claim, &quote!(pub use crate::#ident;));
    }
    for item in &contract.items {
        match item {
            Item::Data(item) => data::probe_data(item, &names, &mut out),
            Item::Alias(item) => data::probe_alias(item, &names, &mut out),
            Item::Const(item) => data::probe_constant(item, &names, &mut out),
            Item::Function(item) => function::probe_free_function(item, &names, &mut out),
            Item::Methods(item) => function::probe_methods(item, &names, &mut out),
            Item::Trait(item) => traits::probe_definition(item, &names, &mut out),
            Item::Implementation(item) => traits::probe_implementation(item, &names, &mut out),
        }
    }
    out.code.push_str(&helpers().to_string());
    out.code.push('\n');
    out
}

/// Generates the helpers that the probes share. Their leading underscores prevent warnings about
/// unused code.
fn helpers() -> TokenStream {
    let dummy = format_ident!("{DUMMY}");
    quote! {
        fn _future<T, F: ::core::future::Future<Output = T> + ::core::marker::Send>(_: F) {}
        #[derive(
            ::core::clone::Clone, ::core::marker::Copy, ::core::fmt::Debug,
            ::core::default::Default, ::core::hash::Hash, ::core::cmp::PartialEq,
            ::core::cmp::Eq, ::core::cmp::PartialOrd, ::core::cmp::Ord,
        )]
        pub struct #dummy;
    }
}
