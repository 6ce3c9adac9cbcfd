//! The rules, as a student reads them.

/// One rule of the policy.
#[derive(Debug, PartialEq, Eq)]
pub struct Rule {
    /// Its name in reports.
    pub id: &'static str,
    /// Why it exists.
    pub reason: &'static str,
    /// What to do in place of what it refuses.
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
    UNSAFE = "unsafe": "a submission is safe Rust throughout"
        => "write it with safe Rust: the exercises need nothing else";
    FILES = "files": "a submission has no access to files, so it needs no paths either"
        => "keep data in memory, or take it as an argument";
    PROCESS = "process": "a submission may not end, start or signal processes"
        => "return an error to say that something failed";
    ENVIRONMENT = "environment": "a submission may read neither the environment nor program \
        arguments, so that it behaves the same on every machine"
        => "take settings as arguments or through the exercise's configuration type";
    NETWORK = "network": "this exercise has no network"
        => "return messages as values, as the prototype does; addresses such as \
            `std::net::SocketAddr` are fine";
    REAL_PARTS = "real-parts": "a node's library opens no files or sockets: the program that runs \
        it does"
        => "take a `Disk`, a `Store` or `Peers`, as the prototype does";
    OS = "os": "a submission may not use interfaces of the operating system directly"
        => "use the portable part of the standard library";
    STDIN = "stdin": "standard input is reserved for the grader"
        => "take what you need as arguments";
    INCLUDE = "include": "a submission may not include the text of other files"
        => "write the text or the code where it is used";
    MODULE_PATH = "module-path": "every module must be in the file where Rust looks for it by \
        default"
        => "move the file to `src/<module>.rs` and drop the attribute";
    MODULE_FILE = "module-file": "the submission contains no file for this module"
        => "hand in `src/<module>.rs` too, or drop the declaration";
    EXTERN = "extern": "a submission may neither use foreign functions nor declare crates with \
        `extern crate`"
        => "use the crates that the exercise lists, without a declaration";
    SYMBOLS = "symbols": "an attribute that reaches the linker or the runtime could replace code \
        that is not yours"
        => "drop the attribute: the exercise does not need it";
    CRATE_ATTRIBUTE = "crate-attribute": "settings for the whole crate would also apply to the \
        tests"
        => "drop the attribute; of `#![…]` only documentation and lints are accepted";
    CFG_ATTR = "cfg-attr": "only `derive`, `allow`, `doc`, `inline`, `must_use` and `serde` may \
        depend on build settings"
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
    FN_POINTERS = "fn-pointer": "a function pointer type that may hide a lifetime reaches a known \
        hole in the compiler's checks (rust-lang/rust#25860); accepted are pointers such as \
        `fn(&Key, &[u8]) -> bool`, without lifetimes, type parameters or types of other crates, \
        unless macros that declare types, a library's glob import or `<T as Trait>::Type` obscure \
        what the names mean"
        => "take `impl Fn(…)` or a type parameter, or keep a `Box<dyn Fn(…)>`";
    FOR_LIFETIMES = "for-lifetimes": "`for<…>` binders are part of a known hole in the compiler's \
        lifetime checks (rust-lang/rust#25860); accepted are `for<'a> Fn(&'a T)` and \
        `for<'de> Deserialize<'de>`"
        => "leave the lifetime out, as in `Fn(&T)` or `DeserializeOwned`, or bind it on the item";
    PROTECTED_NAME = "protected-name": "this is the name of a primitive type or a crate, or an \
        import takes the name of the derive `PartialEq`, `PartialOrd` or `Ord`; the grader's checks \
        rely on its usual meaning"
        => "choose another name";
    MACRO_NAME = "macro-name": "a macro of the standard library already has this name"
        => "choose another name";
    MACRO_INDIRECTION = "macro-indirection": "a macro that builds such a path, keyword or macro \
        name from its arguments cannot be checked"
        => "write the path or the name out in the macro's body";
    ATTRIBUTE_CRATE = "attribute-crate": "this attribute makes a derive generate code for another \
        crate"
        => "drop it: the derive finds its crate by itself";
    MAIN = "main": "the crate is a library; its tests bring their own `main`"
        => "move it to `examples/`, or rename it";
    FOREIGN_CRATE = "foreign-crate": "the exercise does not list this crate among its dependencies"
        => "use the standard library and the crates that the handout lists";
    SHARED_MEMORY = "shared-memory": "in an exercise whose handout says so, nodes share nothing but \
        messages, although the tests run them all in one process"
        => "keep what changes in the node's own fields, and use `const` for the rest";
    ALLOCATOR = "allocator": "memory is managed by the standard library"
        => "use `Box`, `Vec` and `Arc`";
    ASSEMBLY = "assembly": "a submission is portable Rust"
        => "write it in Rust";
    CRATE_RENAME = "crate-rename": "a crate under another name could hide the use of refused items"
        => "import the items that you use";
    GLOB = "glob": "a glob import of a whole crate or of `std::net` also brings in items that are \
        refused"
        => "import the items that you use by name";
    IMPORT_MAZE = "import-maze": "too many imports bind the same names to different items, so that \
        paths cannot be resolved"
        => "import each item under a name of its own";
    INTERNALS = "internals": "this item is internal to a crate, not part of its interface"
        => "use the items that the crate documents";
}
