//! Tests that the policy refuses forbidden code, and names the right rules when it does.

use super::{check, check_each};

#[test]
fn unsafe_and_foreign_code_is_refused_in_every_form() {
    check_each(
        &["unsafe"],
        &[
            "fn f() { unsafe { } }",
            "unsafe fn f() {}",
            "struct S; unsafe impl Send for S {}",
            "macro_rules! m { ($e:expr) => { unsafe { $e } } }",
        ],
    );
    check("#[unsafe(no_mangle)] pub fn f() {}", &["symbols", "unsafe"]);
    check_each(
        &["extern"],
        &[
            "extern crate self as me;",
            "extern \"C\" { fn f(); }",
            "pub extern \"C\" fn f() {}",
        ],
    );
    check_each(
        &["symbols"],
        &[
            "#[no_mangle] pub fn memcmp() {}",
            "#[link_section = \".init_array\"] static X: u8 = 0;",
            "#[export_name = \"x\"] pub fn f() {}",
            "#[used] static X: u8 = 0;",
            "#[global_allocator] static A: u8 = 0;",
        ],
    );
    check_each(
        &["assembly"],
        &[
            "fn f() { core::arch::asm!(\"nop\") }",
            "use std::arch::asm;",
            "std::arch::global_asm!(\"\");",
        ],
    );
    check("use std::alloc::System;", &["allocator"]);
}

#[test]
fn the_system_is_out_of_reach() {
    check_each(
        &["files"],
        &[
            "use std::fs;",
            "use std::fs::File; fn f() { File::open(\"x\"); }",
            "fn f() { tokio::fs::read(\"x\"); }",
            "use std::path::Path;",
            "use std::{collections::HashMap, fs::{self, OpenOptions}};",
            "fn f() { ::std::fs::read(\"x\"); }",
            "fn f() { r#std::r#fs::read(\"x\"); }",
        ],
    );
    check_each(
        &["process"],
        &[
            "use std::process; fn f() { process::exit(0) }",
            "use std::{process as p}; fn f() { p::abort() }",
            "use std::process::*;",
            "use tokio::process::Command;",
            "use tokio::signal;",
        ],
    );
    check_each(
        &["environment"],
        &[
            "fn f() { std::env::var(\"X\"); }",
            "fn f() -> &'static str { env!(\"PATH\") }",
            "fn f() { core::option_env!(\"PATH\"); }",
        ],
    );
    check_each(
        &["network"],
        &[
            "use std::net::TcpStream;",
            "use std::net::{SocketAddr, UdpSocket};",
            "use std::net; fn f() { net::TcpListener::bind(\"x\"); }",
            "use std::net::ToSocketAddrs;",
            "use tokio::net::UdpSocket;",
        ],
    );
    check_each(
        &["os"],
        &[
            "use std::os::unix::net::UnixStream;",
            "use std::os::fd::AsRawFd;",
        ],
    );
    check_each(
        &["stdin"],
        &[
            "fn f() { std::io::stdin(); }",
            "use std::io::{self, Read}; fn f() { io::stdin(); }",
            "use std::io as i; fn f() { i::stdin(); }",
            "use tokio::io::stdin;",
        ],
    );
}

#[test]
fn names_that_would_hide_a_way_out_are_refused() {
    check_each(
        &["crate-rename"],
        &[
            "use std as s; fn f() { s::fs::read(\"x\"); }",
            "use std::{self as s};",
            "use core as c;",
            "use tokio as rt;",
            "mod m { pub use std; }",
        ],
    );
    check_each(
        &["glob"],
        &["use std::*;", "use std::net::*;", "use tokio::*;"],
    );
    check_each(
        &["stdin"],
        &[
            "use std::io::*; fn f() { stdin(); }",
            "mod m { pub use tokio::io::*; } use m::stdin as input;",
            "use std::io::*; #[derive(Deserialize)] struct S(#[serde(default = \"stdin\")] u8);",
        ],
    );
    check("use std::io; use io::*; fn f() { self::pipe(); }", &["os"]);
    check(
        "use std::any::*; fn f() { type_name::<u8>(); }",
        &["type-name"],
    );
    check(
        "use std::thread::*; fn f() { current().name(); }",
        &["thread-name"],
    );
    check(
        "use std::panic::*; fn f() { take_hook(); }",
        &["panic-hook"],
    );
    check_each(
        &["macro-indirection"],
        &[
            "macro_rules! m { ($a:ident) => { std::$a::read(\"x\") } }",
            "macro_rules! m { ($a:ident) => { use std::{$a}; } }",
            "macro_rules! m { ($a:ident) => { $a!(\"x\") } }",
            "macro_rules! p { ($a:ident $b:ident) => { $a::$b::read(\"x\") } } \
             fn f() { p!(std fs) }",
            "macro_rules! p { ($a:ident $b:ident) => { $a::any::$b::<u8>() } } \
             fn f() { p!(core type_name) }",
            "macro_rules! p { ($a:ident $b:ident) => { $a::$b::Layout::new::<u8>() } } \
             fn f() { p!(alloc alloc) }",
            "macro_rules! m { ($a:ident) => { std::io::$a() } }",
            "macro_rules! m { ($a:ident) => { std::thread::$a().name() } }",
            "macro_rules! m { ($($a:tt)*) => { use std::{ops::$($a)+}; } }",
            "macro_rules! p { ($($a:tt)*) => { use {$($a)*}; } } p!(std as s);",
            "macro_rules! p { ($a:ident) => { print!(\"{}\", $a::env::args()) } } p!(std);",
            "macro_rules! p { ($a:ident) => { $a::env::args() } } use p as write; \
             macro_rules! q { ($($a:tt)*) => { write!($($a)*) } } q!(std);",
            "macro_rules! p { ($a:path) => { $a } } fn f() { p!(::core); }",
            "macro_rules! k { ($a:tt) => { type F = fn $a -> u8; } } k!((u8));",
        ],
    );
    check(
        "macro_rules! k { ($k:tt) => { type F = $k(u8); } } k!(fn);",
        &["fn-pointer"],
    );
    check(
        "macro_rules! k { ($a:meta) => { #[$a] mod x {} } } k!(path = \"/etc/passwd\");",
        &["module-path"],
    );
    check(
        "macro_rules! k { ($a:meta) => { #[$a] fn x() {} } } k!(no_mangle);",
        &["symbols"],
    );
    check(
        "fn f() { serde::__private::from_utf8_lossy(b\"\"); }",
        &["internals"],
    );
}

#[test]
fn files_are_not_drawn_in() {
    check_each(
        &["include"],
        &[
            "const T: &str = include_str!(\"x\");",
            "include!(\"x.rs\");",
            "const T: &[u8] = std::include_bytes!(\"x\");",
            "fn f() { println!(\"{}\", include_str!(\"x\")) }",
            "#![doc = include_str!(\"../README.md\")]",
        ],
    );
    check(
        "#[path = \"../hidden/mod.rs\"] mod hidden {}",
        &["module-path"],
    );
}

#[test]
fn the_tests_machinery_is_out_of_reach() {
    check_each(
        &["panic-hook"],
        &[
            "fn f() { std::panic::set_hook(Box::new(|_| {})); }",
            "use std::panic; fn f() { panic::take_hook(); }",
            "use std::panic::{self as p, update_hook};",
        ],
    );
    check_each(
        &["caller-location"],
        &[
            "#[track_caller] fn f() {}",
            "use std::panic::Location; fn f() { Location::caller(); }",
        ],
    );
    check_each(
        &["type-name"],
        &[
            "fn f<T>() { core::any::type_name::<T>(); }",
            "use std::any::type_name_of_val;",
        ],
    );
    check("use std::backtrace::Backtrace;", &["backtrace"]);
    check_each(
        &["thread-name"],
        &[
            "use std::thread; fn f() { thread::current().name(); }",
            "fn f() { std::thread::current().name(); }",
        ],
    );
    check_each(
        &["main"],
        &["fn main() {}", "mod m { pub fn main() {} } use m::main;"],
    );
    check_each(
        &["cfg-test"],
        &[
            "fn f() -> bool { cfg!(test) }",
            "fn f() -> u8 { cfg_select! { test => 1, _ => 2 } }",
            "fn f() -> u8 { cfg_select! { unix => 1, all(unix, test) => 2, _ => 3 } }",
            "fn f() -> u8 { cfg_select! { windows => { 1 } test => { 2 } _ => { 3 } } }",
            "fn f() -> u8 { cfg_select! { unix => { cfg_select! { test => 1, _ => 2 } } } }",
            "macro_rules! m { ($arrow:tt) => { cfg_select! { test $arrow { 1 } _ => { 2 } } } }",
            "std::cfg_select! { not(test) => { fn f() {} } _ => {} }",
            "#[cfg(not(test))] fn f() {}",
            "#[cfg(any(unix, not(test)))] fn f() {}",
        ],
    );
    check_each(
        &["foreign-crate"],
        &[
            "use testbed::seed_for;",
            "testbed::sides!(\"side.rs\");",
            "::testbed::sides!(\"side.rs\");",
            "fn f() { tempfile::tempfile(); }",
            "proptest::proptest! {}",
        ],
    );
    check(
        "macro_rules! m { ($c:ident) => { $c::sides!(\"side.rs\"); } } m!(testbed);",
        &["macro-indirection"],
    );
}

#[test]
fn attributes_are_code() {
    check_each(
        &["crate-attribute"],
        &[
            "#![no_std]",
            "#![no_main]",
            "#![feature(test)]",
            "#![cfg(not(test))]",
            "#![recursion_limit = \"4096\"]",
            "mod m { #![no_implicit_prelude] }",
        ],
    );
    check_each(
        &["cfg-attr"],
        &[
            "#[cfg_attr(test, derive(Debug), path = \"x.rs\")] mod m {}",
            "#[cfg_attr(unix, cfg_attr(unix, no_mangle))] fn f() {}",
            "#[cfg_attr(test, cfg(any()))] fn f() {}",
            "macro_rules! m { ($($t:tt)*) => { #[cfg_attr($($t)*)] fn f() {} } }",
            "#![cfg_attr(docsrs, feature(doc_cfg))]",
        ],
    );
    check_each(
        &["process"],
        &[
            "#[cfg_attr(unix, serde(default = \"std::process::abort\"))] struct S;",
            "#[derive(serde::Deserialize)] struct S { #[serde(default = \"std::process::abort\")] \
             x: u8 }",
            "#[derive(E)] #[error(\"{}\", std::process::id())] struct S;",
        ],
    );
    check(
        "#[derive(Serialize)] #[serde(crate = \"mine\")] struct S;",
        &["attribute-crate"],
    );
    check(
        "#[derive(Serialize)] struct S { #[serde(with = \"std::env\")] x: u8 }",
        &["environment"],
    );
    check(
        "#[derive(Serialize)] #[serde(bound(serialize = \"T: for<'a> Fn(&'a u8)\"))] \
         struct S<T>(T);",
        &["for-lifetimes"],
    );
    check(
        "#[macro_export] macro_rules! assert { () => {} }",
        &["macro-name"],
    );
}

#[test]
fn names_that_are_taken_are_refused() {
    check_each(
        &["protected-name"],
        &[
            "struct u64;",
            "type u64 = u32;",
            "struct r#bool;",
            "mod tokio {}",
            "mod std {}",
            "mod testbed {}",
            "use serde::Serialize as PartialEq;",
            "mod m { pub struct A; } use m::A as u8;",
            "mod m {} use m as std;",
            "mod m {} use m as core;",
            "struct S<u64>(u64);",
            "use std::hash::Hash as Ord;",
            "use std::{clone::Clone as PartialOrd};",
            "macro_rules! m { () => { struct u64; } }",
        ],
    );
    check_each(
        &["macro-name"],
        &[
            "macro_rules! assert_eq { ($($t:tt)*) => {} }",
            "macro_rules! panic { ($($t:tt)*) => {} }",
            "macro_rules! vec { ($($t:tt)*) => {} }",
            "macro_rules! matches { ($($t:tt)*) => {} }",
            "macro_rules! mine { () => {} } use mine as assert_eq;",
        ],
    );
}
