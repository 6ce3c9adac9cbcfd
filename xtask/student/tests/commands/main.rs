//! Runs the student's commands in workspaces that are exported from a tiny course.

#[cfg(unix)]
mod advice;
mod chapters;
mod check;
mod computer;
mod course;
mod earlier_exercise;
mod learner;
mod learning;
mod limits;
mod manual;
mod migrate;
#[cfg(unix)]
mod places;
mod project;
#[cfg(unix)]
mod raft_route;
mod replay;
mod reset;
#[cfg(unix)]
mod route;
mod stories;
mod submit;
#[cfg(unix)]
mod terminal;
mod two_computers;
mod watch;
#[cfg(unix)]
mod watch_terminal;
#[cfg(unix)]
mod web;
mod workspace;
