use clap::Parser;

use super::types::Invocation;
use crate::args::Command;

#[test]
fn the_conversion_to_an_invocation_and_back_loses_no_flag() {
    for line in [
        "grade a --submission b --verbose --no-diagnosis --max-points 5 --seed c -j 2",
        "grade --class a --grades b --overwrite c --csv d --excel --shard 1/2",
        "grade --final a --grades b --overwrite-all",
        "correct a b 5 --reason c",
        "similar --class a --earlier b --reference",
        "simulate-class --to a --platform canvas",
        "export a --to b --plan c --overlay d",
        "export a --gradescope b --timeout 5 --no-diagnosis --visibility hidden",
        "mutants --generated --keep-survivors",
        "mutants --messages",
        "mutants --public --write",
        "verify a --repeat 3",
        "verify a --update",
        "book --to a --no-hunts",
    ] {
        let command = Command::try_parse_from(format!("xtask {line}").split(' ')).unwrap();
        let converted = Invocation::from_command(&command).unwrap().to_command();
        assert_eq!(format!("{converted:?}"), format!("{command:?}"), "{line}");
    }
}
