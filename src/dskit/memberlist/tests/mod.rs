mod harness;
mod probes;
mod rules;
mod spread;
mod world;
