//! Tests the profile `unprivileged` on a kernel that has nothing but users and file permissions.

use std::assert_matches;
use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;

use libtest_mimic::Trial;
use nix::libc;
use sandbox::{Command, Profile, Runner, SandboxError};
use test_support::files::Folder;
use test_support::kernel;

use super::tests_of_runs::{ask, spec};
use crate::support::needing;

const PROFILE: Profile = Profile::Unprivileged;

fn on_an_old_kernel<T: Send>(work: impl FnOnce() -> T + Send) -> T {
    let others = [libc::SYS_seccomp, libc::SYS_close_range];
    kernel::without(&[kernel::LANDLOCK_AND_NAMESPACES, &others].concat(), work)
}

fn a_command_reaches_only_copies_which_are_then_deleted() {
    let folder = Folder::with(&[("in/source", "given"), ("secret", "hidden")]);
    fs::create_dir(folder.join("out")).unwrap();
    fs::set_permissions(folder.join("in/source"), Permissions::from_mode(0o600)).unwrap();
    fs::set_permissions(folder.path(), Permissions::from_mode(0o700)).unwrap();
    let original = folder.path().display();
    let script = format!(
        r#"cat source >"$OUT/copy"
        pwd >"$OUT/place"
        ln -s '{original}/secret' "$OUT/link"
        cat '{original}/secret' '{original}/in/source' ../secret
        echo changed >source && echo 'the source can be written'"#
    );
    let command = Command::new("/bin/sh")
        .args(["-c", &script])
        .env("PATH", "/usr/bin:/bin")
        .env("OUT", format!("{original}/out"))
        .folder(folder.join("in"))
        .readable(folder.join("in"))
        .writable(folder.join("out"));

    let output = on_an_old_kernel(|| command.run(PROFILE)).unwrap();

    assert_eq!(output.stdout.text, "", "{output:?}");
    assert_eq!(folder.read("out/copy"), "given");
    assert!(!folder.join("out/link").exists(), "a link was fetched");
    let place = folder.read("out/place");
    assert!(!fs::exists(place.trim_end()).unwrap(), "{place} is left");
}

fn a_test_runs_without_landlock_and_seccomp() {
    let seen = on_an_old_kernel(|| Runner::open(&spec(PROFILE))?.run(&ask("finishes")));
    assert!(seen.unwrap().proves_completion());
}

fn nothing_runs_if_root_cannot_be_given_up() {
    for call in [libc::SYS_setgroups, libc::SYS_setresuid] {
        let errors = kernel::without(&[call], || {
            let test = Runner::open(&spec(PROFILE)).unwrap_err();
            [test, Command::new("/bin/true").run(PROFILE).unwrap_err()]
        });
        for error in errors {
            assert_matches!(error, SandboxError::Unsupported { .. }, "{error}");
        }
    }
}

pub fn trials() -> Vec<Trial> {
    let trials = trials!["unprivileged::"; () =>
        a_command_reaches_only_copies_which_are_then_deleted,
        a_test_runs_without_landlock_and_seccomp,
        nothing_runs_if_root_cannot_be_given_up,
    ];
    trials.map(|trial| needing(PROFILE, trial)).into()
}
