#!/bin/sh
# Grades a class as a job array of Slurm, and merges the results when all parts are done:
#
#   PARTS=8 CPUS=2 grader/class/classroom/clusters/slurm.sh hw1.zip /shared/results [EXERCISE...] [--roster FILE...]
#
# The words after the two paths go to `splitbrain grade`. Options of sbatch come from its variables, such as
# SBATCH_PARTITION and SBATCH_TIMELIMIT. Each processor needs 1 GB or more: SBATCH_MEM_PER_CPU=2G is safe.
#
# If a task fails or is cancelled, Slurm cancels the merge too. Run the same command again, which grades only what is missing.
#
# The class and the results must be on storage that all nodes share. Each node needs `splitbrain`, a C compiler and the
# same Rust toolchain on its PATH; `srun splitbrain doctor` checks a node. The first grade of an exercise downloads and
# builds its libraries. If the nodes cannot reach crates.io, run `splitbrain grade EXERCISE` once on a machine that can,
# and that has the same home folder.
set -eu
# The jobs inherit this, and their logs name students and their points.
umask o-rwx

if [ $# -lt 2 ]; then
    echo "usage: [PARTS=4] [CPUS=2] $0 CLASS RESULTS [EXERCISE...] [OPTION...]" >&2
    exit 2
fi
parts=${PARTS:-4}
cpus=${CPUS:-2}
class=$(realpath -e -- "$1")
mkdir -p -- "$2"
results=$(realpath -- "$2")
# As with the gradebook, the group gets access only in a setgid folder.
[ -g "$results" ] || umask g-rwx
shift 2

# Writes each argument as one word for /bin/sh, which runs the command of `sbatch --wrap`.
quote() {
    for word; do
        printf " '%s'" "$(printf '%s\n' "$word" | LC_ALL=C sed "s/'/'\\\\''/g")"
    done
}

# Not every cluster hides the other processors of a node from a job.
case " $* " in
*" --jobs"* | *" -j"*) ;;
*) set -- "$@" --jobs "$cpus" ;;
esac
grade="splitbrain grade$(quote "$@" --class "$class")"
# Exit code 1 says that some submissions need a decision, which the merged result shows.
or_decision='|| [ $? = 1 ]'
# In the name of a log, % begins a placeholder.
logs=$(printf '%s\n' "$results" | LC_ALL=C sed 's/%/%%/g')

array=$(sbatch --parsable --array="1-$parts" --cpus-per-task="$cpus" --output="$logs/part-%a.txt" --wrap \
    "$grade --shard \$SLURM_ARRAY_TASK_ID/$parts --gradebook$(quote "$results")/part-\$SLURM_ARRAY_TASK_ID.db $or_decision")

merge=$grade$(quote --gradebook "$results/gradebook.db" --csv "$results/grades.csv" --html "$results/class.html")
for part in $(seq "$parts"); do
    merge=$merge$(quote --results-of "$results/part-$part.db")
done

# sbatch prints "JOB" or "JOB;CLUSTER". A job can only wait for one on its own cluster.
case $array in
*";"*) set -- --clusters="${array#*;}" ;;
*) set -- ;;
esac
sbatch --parsable "$@" --dependency="afterok:${array%%;*}" --kill-on-invalid-dep=yes --cpus-per-task="$cpus" \
    --output="$logs/merged.txt" --wrap "$merge $or_decision"
