//! The policy's rules, with the messages that students see.

/// One rule of the policy.
#[derive(Debug, PartialEq, Eq)]
pub struct Rule {
    /// The rule's name in reports, such as `files`.
    pub id: &'static str,
    /// Why the rule exists.
    pub reason: &'static str,
    /// What the student can write instead of the refused code.
    pub instead: &'static str,
}

macro_rules! rules {
    ($($name:ident = $id:literal: $reason:literal => $instead:literal;)*) => {
        $(pub(super) const $name: &Rule = &Rule { id: $id, reason: $reason, instead: $instead };)*

        /// All rules.
        pub const ALL: &[&Rule] = &[$($name),*];
    };
}

rules! {
    UNSAFE = "unsafe": "a submission may use only safe Rust"
        => "rewrite this in safe Rust, which is enough for every exercise";
    FILES = "files": "a submission may not use files or file paths"
        => "keep data in memory, or take it as an argument";
    PROCESS = "process": "a submission may not end, start or signal processes"
        => "return an error to report a failure";
    ENVIRONMENT = "environment": "a submission may read neither the environment nor program \
        arguments, so that it behaves the same on every machine"
        => "take settings as arguments or through the exercise's configuration type";
    NETWORK = "network": "this exercise may not use the network"
        => "return messages as values, as the prototype does; addresses such as \
            `std::net::SocketAddr` are fine";
    REAL_PARTS = "real-parts": "a node's library may not open files or sockets, because that is \
         the job of the program that runs it"
        => "take a `Disk`, a `Store` or `Peers`, as the prototype does";
    OS = "os": "a submission may not use interfaces of the operating system directly"
        => "use the portable part of the standard library";
    STDIN = "stdin": "standard input is reserved for the grader"
        => "take what you need as arguments";
    INCLUDE = "include": "a submission may not include the text of other files"
        => "write the text or the code where it is used";
    MODULE_PATH = "module-path": "every module must be in the file where Rust looks for it by \
        default"
        => "move the file to `src/<module>.rs` and remove the attribute";
    MODULE_FILE = "module-file": "the submission contains no file for this module"
        => "add `src/<module>.rs` to your submission, or remove the declaration";
    EXTERN = "extern": "a submission may neither use foreign functions nor declare crates with \
        `extern crate`"
        => "use the crates that the exercise lists, without a declaration";
    SYMBOLS = "symbols": "an attribute that affects the linker or the runtime could replace code \
        that is not yours"
        => "remove the attribute, which the exercise does not need";
    CRATE_ATTRIBUTE = "crate-attribute": "settings for the whole crate would also apply to the \
        tests"
        => "remove the attribute; `#![…]` is accepted only for documentation and lints";
    CFG_ATTR = "cfg-attr": "only `derive`, `allow`, `expect`, `doc`, `inline`, `must_use` and \
        `serde` may depend on build settings"
        => "write the attribute itself, without a condition";
    CFG_TEST = "cfg-test": "the grader compiles with `cfg(test)` and leaves out your own tests, so \
        code that depends on `cfg(test)` would behave differently"
        => "write code that is the same with and without `cfg(test)`; mark only tests with \
            `#[cfg(test)]`";
    PANIC_HOOK = "panic-hook": "the panic hook is reserved for the tests"
        => "return an error, or let the panic propagate";
    CALLER_LOCATION = "caller-location": "code must not depend on its caller"
        => "take what you need as an argument";
    TYPE_NAME = "type-name": "code must not depend on the names of the caller's types"
        => "give the type a method or a constant that names it";
    BACKTRACE = "backtrace": "code must not depend on its caller"
        => "return an error that says what went wrong";
    THREAD_NAME = "thread-name": "code must not depend on the thread that calls it"
        => "take a name as an argument";
    FN_POINTERS = "fn-pointer": "a function pointer type that might hide a lifetime could exploit \
         a known bug in the compiler's checks (rust-lang/rust#25860). A simple pointer such as \
         `fn(&Key, &[u8]) -> bool` is accepted outside macros, if it has no lifetimes, type \
         parameters, generic types of your own or types from other crates"
        => "take `impl Fn(…)` or a type parameter, or keep a `Box<dyn Fn(…)>`";
    FOR_LIFETIMES = "for-lifetimes": "a `for<…>` binder could exploit a known bug in the \
         compiler's lifetime checks (rust-lang/rust#25860), so only the forms `for<'a> Fn(&'a T)` \
         and `for<'de> Deserialize<'de>` are accepted, and only outside macros"
        => "leave the lifetime out, as in `Fn(&T)` or `DeserializeOwned`, or declare it on the \
            function or type";
    PROTECTED_NAME = "protected-name": "the grader's checks rely on the usual meaning of this \
         name, which belongs to a primitive type, a crate, or one of the derives `PartialEq`, \
         `PartialOrd` and `Ord`"
        => "choose another name";
    MACRO_NAME = "macro-name": "a macro of the standard library already has this name"
        => "choose another name";
    MACRO_INDIRECTION = "macro-indirection": "the grader cannot check a macro that builds a path, \
         keyword or macro name from its arguments"
        => "write the path or the name out in the macro's body";
    ATTRIBUTE_CRATE = "attribute-crate": "this attribute makes a derive generate code for another \
        crate"
        => "remove the attribute, since the derive finds its crate without it";
    MAIN = "main": "the crate is a library, and the tests provide their own `main`"
        => "move it to `examples/`, or rename it";
    FOREIGN_CRATE = "foreign-crate": "the exercise does not list this crate among its dependencies"
        => "use the standard library and the crates that the handout lists";
    SHARED_MEMORY = "shared-memory": "if the handout says that nodes share nothing, they may \
         communicate only through messages, even though the tests run them all in one process"
        => "keep mutable state in the node's own fields, and use `const` for constants";
    ALLOCATOR = "allocator": "a submission must leave memory allocation to the standard library"
        => "use `Box`, `Vec` and `Arc`";
    ASSEMBLY = "assembly": "a submission must be portable Rust, without assembly or \
        processor-specific code"
        => "write it in Rust";
    CRATE_RENAME = "crate-rename": "a crate under another name could hide the use of refused items"
        => "import the items that you use";
    GLOB = "glob": "a glob import of a whole crate or of `std::net` also brings in items that are \
        refused"
        => "import the items that you use by name";
    IMPORT_MAZE = "import-maze": "too many imports bind the same names to different items, so that \
        paths cannot be resolved"
        => "import each item under a different name";
    INTERNALS = "internals": "this item is internal to a crate, not part of its interface"
        => "use the items that the crate documents";
}
