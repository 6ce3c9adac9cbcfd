//! Runs the examples in `grader/class/classroom/clusters` with the real program, and with stand-ins for
//! the job schedulers.

use std::fs;
use std::os::unix::fs::PermissionsExt;

use saphyr::{LoadableYamlNode, Yaml};

use crate::school::{Namespaces, RIGHT, School, WRONG};
use crate::{check, checkout};

/// A fake `sbatch` that runs each job immediately and checks its dependency as Slurm does. If
/// `CLUSTER` is set, it prints that name after the job id.
const SBATCH: &str = r#"#!/bin/sh
set -eu
tasks=1 cluster='' dependency=''
while [ $# -gt 0 ]; do
    case $1 in
    --array=1-*) tasks=${1#--array=1-} ;;
    --clusters=*) cluster=${1#*=} ;;
    --dependency=*) dependency=${1#*=} ;;
    --output=*) log=${1#*=} ;;
    --wrap) job=$2; shift ;;
    esac
    shift
done
if [ -n "$dependency" ] && [ "$dependency $cluster" != "afterok:123 $CLUSTER" ]; then
    echo "sbatch: error: Job dependency problem: $dependency on cluster '$cluster'" >&2
    exit 1
fi
for task in $(seq "$tasks"); do
    file=$(printf '%s\n' "$log" | sed "s/%%/\n/g; s/%a/$task/g; s/\n/%/g")
    SLURM_ARRAY_TASK_ID=$task /bin/sh -c "$job" >"$file" 2>&1 || { cat "$file" >&2; exit 1; }
done
echo "123${CLUSTER:+;$CLUSTER}"
"#;

const POINTS: [&str; 3] = ["ada 100", "bob 60", "cy "];

fn example(name: &str) -> String {
    let path = checkout()
        .join("grader/class/classroom/clusters")
        .join(name);
    fs::read_to_string(path).unwrap()
}

/// A class in `folder`. Cy's two versions need a decision, for which `grade` exits with 1.
fn school_with_class(folder: &str) -> School {
    let school = School::new();
    for (place, text) in [
        ("ada", RIGHT),
        ("bob", WRONG),
        ("cy/v1", RIGHT),
        ("cy/v2", WRONG),
    ] {
        school.write(&format!("{folder}/{place}/src/lib.rs"), text);
    }
    school
}

#[test]
fn slurm_grades_and_merges_whatever_the_paths_and_the_cluster_are_called() {
    let class = "Übung's $1/hw 1";
    let school = school_with_class(class);
    school.write("slurm.sh", &example("slurm.sh"));
    school.write("bin/sbatch", SBATCH);
    fs::set_permissions(school.path("bin/sbatch"), fs::Permissions::from_mode(0o755)).unwrap();
    for (shell, cluster, results) in [("/bin/sh", "smp", "Prüfung 100%a"), ("bash", "", "plain")] {
        let mut command = school.command(Namespaces::Allowed, shell);
        command.args(["slurm.sh", class, results, "quorum"]);
        command.envs([("LC_ALL", "C"), ("PARTS", "2"), ("CLUSTER", cluster)]);
        check(&command.output().unwrap(), 0, "123");
        assert_eq!(school.points(&format!("{results}/grades.csv")), POINTS);
        let merged = school.read(&format!("{results}/merged.txt"));
        assert!(merged.contains("a submission has no verdict"), "{merged}");
    }
}

#[test]
#[ignore = "needs unshare and user namespaces"]
fn the_workflow_merges_on_a_runner_that_refuses_namespaces() {
    let school = school_with_class("hw1");
    let text = example("github.yml").replace("vector-clock", "leases");
    let workflow = &Yaml::load_from_str(&text).unwrap()[0];
    // Runs a job's grading step, with namespaces only if an earlier step enables them.
    let run = |job: &str, part: usize, parts: usize| {
        let steps = workflow["jobs"][job]["steps"].as_sequence().unwrap().iter();
        let scripts = steps.filter_map(|step| step.as_mapping_get("run")?.as_str());
        let scripts: Vec<&str> = scripts.collect();
        let grades = scripts
            .iter()
            .position(|it| it.contains("splitbrain grade"));
        let before = &scripts[..grades.unwrap()];
        let script = scripts[grades.unwrap()];
        let allow = "sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0";
        let namespaces = if before.contains(&allow) {
            Namespaces::Allowed
        } else {
            Namespaces::Refused
        };
        let mut command = school.command(namespaces, "bash");
        command.args(["-e", "-c", script]);
        command.env("CLASS", workflow["env"]["CLASS"].as_str().unwrap());
        command.envs([("PART", part.to_string()), ("PARTS", parts.to_string())]);
        check(&command.output().unwrap(), 0, "");
    };
    let parts = &workflow["jobs"]["part"]["strategy"]["matrix"]["part"];
    let parts = parts.as_sequence().unwrap().len();
    for part in 1..=parts {
        run("part", part, parts);
    }
    run("merge", 0, parts);
    assert_eq!(school.points("grades.csv"), POINTS);
}

#[test]
#[ignore = "needs unshare and user namespaces"]
fn the_jobs_for_kubernetes_merge_in_a_pod_that_refuses_namespaces() {
    let school = school_with_class("hw1");
    let text = example("kubernetes.yaml").replace("vector-clock", "leases");
    let jobs = Yaml::load_from_str(&text.replace("hw1.zip", "hw1")).unwrap();
    for job in &jobs {
        let pod = &job["spec"]["template"]["spec"]["containers"][0];
        let limits = &pod["resources"]["limits"];
        assert!(
            limits.as_mapping_get("cpu").is_some(),
            "it bounds the compilers"
        );
        let namespaces = match pod["securityContext"]["seccompProfile"]["type"].as_str() {
            Some("Unconfined") => Namespaces::Allowed,
            _ => Namespaces::Refused,
        };
        let words = ["command", "args"].map(|key| pod[key].as_sequence().unwrap());
        let words: Vec<&str> = words.into_iter().flatten().flat_map(Yaml::as_str).collect();
        let completions = job["spec"].as_mapping_get("completions");
        for index in 0..completions.and_then(Yaml::as_integer).unwrap_or(1) {
            let mut command = school.command(namespaces, words[0]);
            command.args(&words[1..]);
            command.env("JOB_COMPLETION_INDEX", index.to_string());
            check(&command.output().unwrap(), 0, "");
        }
    }
    assert_eq!(school.points("grades.csv"), POINTS);
}
