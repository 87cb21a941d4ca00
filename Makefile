# Builds, serves and tests Ringside. It needs rustup and a C toolchain; `make help` lists the targets.

# The versions of tools. Rust's is in rust-toolchain.toml, and those of crates are in Cargo.lock.
TRUNK := 0.21.14
GECKODRIVER := 0.37.1
HELM := 4.2.0
NODE := 22
TRAEFIK := 3.7.1
ACTIONLINT := 1.7.12
SHELLCHECK := 0.11.0
KUBERNETES := 1.34.3
ETCD := 3.4.16
COMPOSE := 5.5.1
SEAWEEDFS := 4.18
RCLONE := 1.73.3
JS_TOOLS := typescript@5.9.3 eslint@9.39.1 @eslint/js@9.39.1 globals@16.5.0
# The wasm-bindgen program must have the same version as the crate.
WASM_BINDGEN := $(shell sed -n '/^name = "wasm-bindgen"$$/{n;s/version = "\(.*\)"/\1/p;}' Cargo.lock)

# The charts that `test-helm` and `test-loki` render.
GRAFANA_CHARTS := loki@5.48.0 loki@6.55.0 loki@7.3.0 loki-stack@2.10.3 loki-distributed@0.80.6 loki-simple-scalable@1.8.11
COMMUNITY_CHARTS := loki@18.11.0
GRAFANA_CHARTS_URL ?= https://grafana.github.io/helm-charts
COMMUNITY_CHARTS_URL ?= https://grafana-community.github.io/helm-charts

PORT ?= 8080
LIVE_PORT ?= 8081
# Where the site and its source are published. Pages leave out the links for which these are empty.
export ADDRESS ?=
CLONE := .
ifeq ($(origin REPOSITORY),undefined)
REPOSITORY := $(shell bash scripts/repository.sh '$(CLONE)')
endif
export REPOSITORY

SHELL := bash
comma := ,
export PATH := $(CURDIR)/.tools/bin:$(PATH)
# The rules below expect cargo's output in target/.
unexport CARGO_TARGET_DIR
# Cargo chooses its own number of jobs.
unexport MAKEFLAGS MFLAGS
# Keeps this machine's folders out of panic messages. Flags are split at spaces, so a path with a space is left out.
REMAP := $(foreach name,HOME CARGO_HOME,$(if $(filter 1,$(words $($(name)))),--remap-path-prefix=$($(name))=$(name)))
export CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUSTFLAGS := $(REMAP)
# CI compiles everything once, so incremental compilation would only cost time.
ifdef CI
export CARGO_INCREMENTAL := 0
endif

# Cargo's arguments for the browser: without and with the web UI.
WASM := --locked --package ringside --target wasm32-unknown-unknown --no-default-features
WEB := $(WASM) --features web
# Some modules have packages of their own, so that they don't wait for all crates.
MODULE_PACKAGES := --package ringside-figure-module --package ringside-simulator-module
MODULE_NAMES := mycluster demo simulator whatif plan figure player explainer experiments
MODULES := $(MODULE_NAMES:%=--bin ringside-%)
SITE := target/site-generator
HOST = $(shell rustc -vV | sed -n 's/^host: //p')
# What the published page is built from. Folders are included, because deleting a file changes their time.
# A user's own file may have a name that make can't handle.
SOURCES := Cargo.toml Cargo.lock Trunk.toml rust-toolchain.toml .cargo/config.toml \
	$(shell find content crates docs examples index.html public src style -not -path 'docs/dev*' -not -path 'crates/tools/cli*' -not -path 'crates/tools/dev*' \
		-not -path '*[!A-Za-z0-9_./-]*' 2>/dev/null)
# What the build wrote into dist/. The archive takes nothing that was put there later.
SITE_FILES := target/site-files.txt
# Every build has stretches that use only one core, so two of them run side by side.
PARALLEL = $(MAKE) --no-print-directory --jobs=2

.DELETE_ON_ERROR:
.PHONY: $(shell sed -n 's/^\([a-z][a-z0-9-]*\):.*/\1/p' Makefile)

help: ## This list
	@sed -n 's/^\([a-z0-9-]*\):.*## \(.*\)/\1|\2/p' Makefile | while IFS='|' read -r target text; do \
		printf '  make %-15s %s\n' "$$target" "$$text"; done

# The site

serve: toolchain ## Build the page quickly, serve it on http://127.0.0.1:8080/ or PORT=..., and follow every change; PAGE=simulator only rebuilds that module
	$(if $(filter-out $(MODULE_NAMES),$(PAGE))$(word 2,$(PAGE)),$(error PAGE must be one of: $(MODULE_NAMES). My cluster is `web`))
	@test -d target/modules || echo 'The first build takes a while. The home page and the tour come first, and the other pages follow.'
	@$(PARALLEL) figure-modules trunk wasm-bindgen
	@cargo fetch --quiet --locked
	@rm -rf target/served
	@scripts/modules.sh first
	env -u NO_COLOR PAGE=$(PAGE) SERVING=http://127.0.0.1:$(PORT)/ \
		trunk serve --offline --no-spa --port $(PORT) --dist target/served target/modules/index.html

# `ringside serve` with the site of `make serve`, so nothing has to be optimised.
live: rust ## Beside `make serve`: show the Loki at localhost:3100 live, on LIVE_PORT; ARGS='-n loki' or ARGS=ADDRESS names another
	@test -s target/served/ringside-mycluster_bg.wasm || { echo 'Run `make serve` first, and wait until it has built all pages.' >&2; exit 1; }
	@test -e target/debug/ringside || echo 'Compiling the command-line tool. The first time, that takes a few minutes.'
	cargo cli serve --site target/served --listen 127.0.0.1:$(LIVE_PORT) $(or $(ARGS),localhost:3100)

page: toolchain ## Build the page to publish into dist/, optimised and compressed, and print its sizes
	@$(PARALLEL) dist/index.html.br $(SITE)
	@$(SITE) sizes dist

# Writes ringside-figure.tgz into a folder. npm expects an archive with one folder, called `package`.
define write_package
$(SITE) package dist target/release/package $(ADDRESS:%=--address '%')
tar -czf $(1)/ringside-figure.tgz -C target/release package
endef

# Builds dist/, with these options for packing.
define write_page
cargo fetch --quiet --locked
env -u NO_COLOR RUST_BACKTRACE=0 SITE=$(SITE) trunk build --release --offline
$(SITE) pack dist $(1)
$(call write_package,dist)
endef

# Packing writes this file last. Without its list of files, the page is built again.
dist/index.html.br: $(SOURCES) $(if $(wildcard $(SITE_FILES)),,modules) | modules trunk wasm-bindgen $(SITE)
	$(call write_page,$(KEEP:%=--keep '%'))
	(cd dist && find . -type f) >$(SITE_FILES)

# The WASM modules. Trunk would compile them itself, but only once all tools are installed.
modules: toolchain
	cargo build $(WEB) $(MODULE_PACKAGES) --profile wasm-release $(MODULES)

figure-modules: toolchain
	@scripts/modules.sh compile figure player

# ringside-testing is selected only for its features, so that the generator shares the library with the tests.
GENERATOR := --locked --package ringside --package ringside-testing --no-default-features --features ringside/site --bin ringside-site

quick-generator: toolchain
	cargo build --quiet $(GENERATOR)

# Only the code that compresses is optimised. Other builds would replace the program, so it is copied.
$(SITE): $(SOURCES) | toolchain
	cargo build $(GENERATOR) --config profile.dev.package.ringside-pack.opt-level=2 --config profile.dev.package.brotli.opt-level=1
	cp target/debug/ringside-site $@

package: page ## Figures as an npm package: target/release/ringside-figure.tgz
	$(call write_package,target/release)

site-archive: page
	@mkdir -p target/release
	tar -czf target/release/ringside-site.tar.gz -C dist -T - <$(SITE_FILES)

# For build.rs. `ringside serve` answers on loopback, where compression wouldn't repay its minutes.
bundled-site: toolchain
	@$(PARALLEL) modules trunk wasm-bindgen $(SITE)
	$(call write_page,--uncompressed)
	(cd dist && find . -type f) | tar -czf target/bundled-site.tar.gz -C dist -T -

release: package site-archive ## The site as an archive, figures as an npm package, and one static binary with the site inside, in target/release/
	RINGSIDE_SITE='$(CURDIR)/target/release/ringside-site.tar.gz' RUSTFLAGS='-C target-feature=+crt-static $(REMAP)' \
		cargo build --locked --profile dist --package ringside --no-default-features --features bundled --bin ringside --target $(HOST)
	cp target/$(HOST)/dist/ringside target/release/ringside
	@ls -l target/release/ringside target/release/ringside-site.tar.gz target/release/ringside-figure.tgz

clean: ## Delete what was built, but keep the tools
	cargo clean
	rm -rf dist

# Tests

# Long sweeps over seeds and scenarios take a `sample`, or are `full`.
SWEEPS ?= $(if $(filter test-all screenshots,$(MAKECMDGOALS)),full,sample)
export RINGSIDE_SWEEPS ?= $(SWEEPS)

# A whole run compiles every crate, which takes a quarter longer incrementally. Runs of a few tests follow edits, and gain.
WHOLE_RUN := $(if $(ONLY)$(ARGS),,CARGO_INCREMENTAL=0)

test: rust ## Tests of the crates, the command line and the site generator; needs nothing but Rust; ONLY=whatif tests that crate, and ARGS=WORD the tests with that word in their path
ifeq ($(ONLY)$(ARGS),)
	@$(WHOLE_RUN) scripts/test.sh
else
	cargo test --locked --no-fail-fast $(addprefix --package ringside-,$(ONLY:engine=engine-tests)) -- --quiet $(ARGS)
endif
	@echo 'Left out: browsers, proxies$(if $(filter full,$(RINGSIDE_SWEEPS)), and promtool,$(comma) promtool and the full sweeps) (make test-all); Helm, Traefik, Node and Kubernetes (make help).'

# The browser tests come last, so that no compiler takes their cores. BESIDE_E2E names work for the time that they leave.
test-all: test browsers nginx caddy promtool ## `test` with full sweeps, and the tests that need browsers, proxies or promtool
	@$(PARALLEL) dist/index.html.br test-web test-proxies test-alerts
	@$(PARALLEL) test-e2e $(BESIDE_E2E)

check: toolchain ## Lints and `test`: run it before a commit
	@$(MAKE) --no-print-directory lint test

test-agreement: rust ## Holds all pages to the right answer for every cluster and event, of which `test` takes a sample
	RINGSIDE_SWEEPS=full $(WHOLE_RUN) cargo test --locked --quiet --package ringside-whatif --lib -- tests::agreement:: --skip agreement::generated

test-native: test test-proxies test-alerts ## All of `test-all` that needs no browser

test-proxies: rust nginx caddy ## Tests with nginx and Caddy in front of Loki
	@scripts/install.sh system openssl openssl openssl
	cargo test --locked --quiet --test reach -- --ignored --skip traefik

test-alerts: rust promtool ## Tests of the alert rules with promtool
	cargo test --locked --quiet --test alerts

# With the features and the profile of the page, to reuse its library.
test-web: wasm-bindgen chromium | modules ## Tests of the library in headless Chromium
	CHROMEDRIVER=chromedriver WASM_BINDGEN_TEST_TIMEOUT=300 cargo test $(WEB) --profile wasm-release --test web

test-e2e: page browsers nginx caddy ## Tests of the built page in Chromium, Firefox and WebKit
	cargo test --locked --quiet --test e2e

test-browser: toolchain trunk wasm-bindgen chromium ## ARGS=WORD runs the browser tests with that word in their path, on a quick build; those of sizes and caching need `test-e2e`
	@$(PARALLEL) quick-modules e2e-program
	env -u NO_COLOR SITE=target/debug/ringside-site trunk build --offline --dist target/quick-site target/modules/index.html
	target/debug/ringside-site pack --uncompressed target/quick-site
	RINGSIDE_DIST='$(CURDIR)/target/quick-site' cargo test --locked --quiet --test e2e -- $(ARGS)

quick-modules:
	@scripts/modules.sh
# This also builds the command line and the site generator.
e2e-program:
	cargo test --locked --quiet --test e2e --no-run

test-helm: toolchain charts ## Tests of `plan --chart` and of reading values, with the real Helm; CHARTS=FOLDER uses your unpacked charts; needs micromamba
	cargo test --locked --quiet --test cli helm -- --ignored --nocapture
	@$(MAKE) --no-print-directory check-charts

test-same-answers: toolchain charts ## Every case of the generated test that holds all commands to one answer, also with the real charts; needs micromamba
	RINGSIDE_SWEEPS=full CHARTS='$(or $(CHARTS),.tools/charts)' cargo test --locked --release -p ringside-whatif --lib agreement::generated -- --nocapture --test-threads=1

test-compose: toolchain .tools/compose-$(COMPOSE) ## The steps for one container, with Compose's own `config`; needs micromamba
	cargo test --locked --quiet --test cli compose:: -- --ignored

test-traefik: toolchain .tools/traefik-$(TRAEFIK) ## The example for Traefik, with the real one; needs micromamba
	cargo test --locked --quiet --test reach traefik -- --ignored

test-package: package chromium node ## Figures installed with npm, in pages built by three bundlers, MkDocs, VitePress and Docusaurus; needs Node
	node tests/package/run.mjs target/release/ringside-figure.tgz

# Runs the tests, but not the compiler, in a network namespace, and with mounts of their own.
OWN_NETWORK := --config 'target."cfg(unix)".runner="unshare --map-root-user --net --mount"'

test-cluster: toolchain kubernetes ## Tests of `check -n` and `serve -n` against a real Kubernetes API server; needs Linux
	cargo test --locked $(OWN_NETWORK) --test cluster -- $(ARGS)

# These tests mostly wait for timeouts, so several run at once.
test-loki: toolchain ## Holds `check`, What if's routes and the recorded faults to real Loki processes, plain and as pods: LOKI=PATH names your binary of Loki 3.7; needs Linux
	@test -x '$(LOKI)' || { echo 'This needs a binary of Loki: make test-loki LOKI=PATH' >&2; exit 1; }
	@$(MAKE) --no-print-directory kubernetes charts .tools/seaweedfs-$(SEAWEEDFS) .tools/rclone-$(RCLONE)
	@scripts/install.sh system curl curl curl
	@scripts/install.sh system busybox busybox busybox
	LOKI="$$(realpath '$(LOKI)')" cargo test --locked $(OWN_NETWORK) --test loki -- --test-threads=5 $(ARGS)

# Lints

lint: toolchain ## Formatting, Clippy for this machine and for the browser, and the links in the API documentation
	@$(PARALLEL) fmt clippy clippy-web doc

# The lints, in the time that other tests leave. `clippy` is last, because it locks the folder in which those are built.
idle-lint: package
	@nice -n 19 $(MAKE) --no-print-directory fmt clippy-web doc clippy

# The pause lets the browser tests start first, because Clippy locks the folder in which they are built.
idle-clippy: page
	@sleep 20 && nice -n 19 $(MAKE) --no-print-directory clippy

fmt: toolchain
	cargo fmt --all --check

# --all-targets leaves out the targets that don't run by default, so the second call names them.
clippy: toolchain
	cargo clippy --locked --features bench --all-targets -- --deny warnings
	cargo clippy --locked --features bench --test e2e --test cluster --test loki --bench arrival --bench cluster --bench experiments --bench frames --bench player --bench simulator -- --deny warnings

# With the profile of the page, to reuse its compiled macros.
clippy-web: toolchain
	cargo clippy $(WEB) $(MODULE_PACKAGES) --profile wasm-release --bins --test web --bench web -- --deny warnings

doc: toolchain
	RUSTDOCFLAGS='--deny warnings --allow rustdoc::private_intra_doc_links' \
		cargo doc --no-deps --document-private-items $(WEB) --profile wasm-release --lib \
		$(addprefix --package ringside-,$(notdir $(filter-out %-module crates/tools/%,$(wildcard crates/*/*))))

# These scripts have no JSDoc types. All others are checked, including new ones.
UNTYPED_JS := answer blocks embed ringside start theme upgrade whatif worker
TYPED_JS := $(filter-out $(UNTYPED_JS:%=public/scripts/%.js),$(wildcard public/scripts/*.js)) scripts/module-pending.js tests/package/sites.mjs tests/e2e/site/kit.js

lint-js: node ## TypeScript's checks and ESLint for the site's scripts; needs Node
	@npm install --silent --no-audit --no-fund --prefix .tools/js $(JS_TOOLS)
	@# ESLint resolves the imports of its configuration relative to that file.
	@cp .ci/eslint.config.mjs .tools/js/
	.tools/js/node_modules/.bin/tsc --allowJs --checkJs --noEmit --strict --target esnext --module esnext --moduleResolution bundler $(TYPED_JS)
	.tools/js/node_modules/.bin/eslint --config .tools/js/eslint.config.mjs $(TYPED_JS)

lint-scripts: .tools/actionlint-$(ACTIONLINT) .tools/shellcheck-$(SHELLCHECK) ## actionlint for the workflows, and ShellCheck; needs micromamba
	.tools/bin/actionlint .github/workflows/*.yml
	.tools/bin/shellcheck .ci/run .github/*/*.sh scripts/*.sh

# Pictures and measurements

screenshots: page chromium ## Pictures of every route on every screen, in target/screenshots/
	cargo test --locked --quiet --test e2e screens -- --include-ignored

pictures: page chromium ## The README's pictures and the image for links to the site: docs/demo.gif, docs/*.png, docs/*.svg, public/preview.png
	@scripts/install.sh system convert imagemagick imagemagick
	rm -rf target/demo
	cargo test --locked --quiet --test e2e those_who_have_not_opened_it -- --ignored
	cp target/pictures/player.png docs/
	printf '```ringside\nmode: single-binary\nstorage: object-store\ndo: kill loki-2\nwait: 2s\nview: pods\n```\n' >target/demo/pods.md
	cargo cli figure target/demo/pods.md >docs/pods.svg
	printf '```ringside\ningesters: 6\ntokens: 128\ndo: kill ingester-2\nwait: 70s\n```\n' >target/demo/tracks.md
	cargo cli figure target/demo/tracks.md >docs/tracks.svg
	sed -n '/^```ringside/,/^```$$/p' README.md >target/demo/story.md
	cargo cli figure target/demo/story.md >docs/story.svg
	cargo cli figure examples/auto-forget.md >docs/experiment.svg
	cargo cli figure examples/simple-scalable --view story >docs/worst.svg
	printf '```ringside\nring: ../../public/samples/one-unhealthy.json\nview: pods\n```\n' >target/demo/degraded.md
	cargo cli figure target/demo/degraded.md >docs/degraded.svg
	printf '```ringside\nmode: simple-scalable\nstorage: object-store\nunready-pods: off\n%s\n%s\ndo: scale to 1\nwait: 2m\n```\n' \
		'step: Before the upgrade, three write pods take every push.' 'step: The upgrade leaves only one.' >target/demo/scale-down.md
	cargo cli figure target/demo/scale-down.md >docs/scale-down.svg
	@scripts/install.sh system gifsicle gifsicle gifsicle
	@# One palette for all frames, from the ring of six, the client's queue and the split.
	convert target/demo/{185,110,309}.png -append +dither -colors 255 -unique-colors target/demo/palette.miff
	mogrify -format gif +dither -remap target/demo/palette.miff target/demo/*.png
	gifsicle --delay 12 --loopcount --optimize=2 --crop 0,56+1120x704 target/demo/*.gif >docs/demo.gif

soak: page chromium ## Watch a large ring and simulate a cluster for five minutes each, to find leaks; RINGSIDE_MINUTES=30 simulates for longer
	cargo test --locked --test e2e five_minutes -- --ignored --nocapture

bench: toolchain ## Native benchmarks
	cargo bench --locked --features bench --bench engine --bench simulation --bench doctor --bench whatif --bench repository

bench-web: export CHROMEDRIVER := chromedriver
bench-web: page chromium ## Benchmarks in headless Chromium
	cargo bench $(WASM) --bench web
	cargo bench $(WASM) --bench web_clusters
	cargo bench $(WASM) --bench web_doctor
	cargo bench --locked --bench arrival --bench frames --bench simulator
	cargo bench --locked --profile release --bench experiments

bench-cluster: toolchain kubernetes ## Time and memory of `check -n` with 3 and 100 pods, and with hung ones
	@scripts/install.sh system /usr/bin/time time gnu-time
	cargo bench --locked $(OWN_NETWORK) --bench cluster

# Tools. The file .tools/NAME-VERSION records that one is installed.

# rustup installs what rust-toolchain.toml names, unless it is set up not to.
rust:
	@command -v rustup >/dev/null || { echo 'rustup is missing: https://rustup.rs' >&2; exit 1; }
	@rustc --version >/dev/null 2>&1 || rustup toolchain install --no-self-update
toolchain: rust
	@rustup target list --installed | grep -q '^wasm32-unknown-unknown$$' || rustup target add wasm32-unknown-unknown
	@cargo clippy --version >/dev/null 2>&1 && cargo fmt --version >/dev/null 2>&1 || rustup component add clippy rustfmt

trunk: .tools/trunk-$(TRUNK)
wasm-bindgen: .tools/wasm-bindgen-$(WASM_BINDGEN)

.tools/trunk-$(TRUNK): | toolchain
	@scripts/install.sh rust trunk $(TRUNK) && touch $@
.tools/wasm-bindgen-$(WASM_BINDGEN): | toolchain
	@scripts/install.sh rust wasm-bindgen $(WASM_BINDGEN) && touch $@
.tools/geckodriver-$(GECKODRIVER): | toolchain
	@scripts/install.sh rust geckodriver $(GECKODRIVER) && touch $@

.tools/helm-$(HELM):
	@scripts/install.sh conda kubernetes-helm $(HELM) helm && touch $@
.tools/compose-$(COMPOSE):
	@scripts/install.sh conda docker-compose $(COMPOSE) docker-compose && touch $@
.tools/traefik-$(TRAEFIK):
	@scripts/install.sh conda traefik $(TRAEFIK) traefik && touch $@
.tools/actionlint-$(ACTIONLINT):
	@scripts/install.sh conda actionlint $(ACTIONLINT) actionlint && touch $@
.tools/shellcheck-$(SHELLCHECK):
	@scripts/install.sh conda shellcheck $(SHELLCHECK) shellcheck && touch $@
.tools/seaweedfs-$(SEAWEEDFS):
	@scripts/install.sh conda seaweedfs $(SEAWEEDFS) weed && touch $@
.tools/rclone-$(RCLONE):
	@scripts/install.sh conda rclone $(RCLONE) rclone && touch $@
.tools/etcd-$(ETCD):
	@scripts/install.sh conda etcd $(ETCD) etcd && touch $@
.tools/kubernetes-$(KUBERNETES):
	@scripts/install.sh conda kubernetes-server $(KUBERNETES) kube-apiserver
	@scripts/install.sh conda kubernetes-client $(KUBERNETES) kubectl && touch $@

charts: .tools/helm-$(HELM)
	@$(if $(CHARTS),,scripts/pull-charts.sh .tools/charts \
		$(addprefix $(GRAFANA_CHARTS_URL)/,$(GRAFANA_CHARTS)) $(addprefix $(COMMUNITY_CHARTS_URL)/,$(COMMUNITY_CHARTS)))

check-charts:
	@scripts/check-charts.sh '$(or $(CHARTS),.tools/charts)' $(GRAFANA_CHARTS) $(COMMUNITY_CHARTS)

node:
	@command -v npm >/dev/null || scripts/install.sh conda nodejs $(NODE) node npm npx

kubernetes: .tools/kubernetes-$(KUBERNETES) .tools/etcd-$(ETCD)
	@unshare --map-root-user --net true || { echo 'This needs Linux, and the right to create user and network namespaces.' >&2; exit 1; }
	@ln -sf ../kubernetes-server/bin/kube-controller-manager .tools/bin/
	@scripts/install.sh system ip iproute2 iproute2mac
	@scripts/install.sh system openssl openssl openssl

browsers: chromium firefox webkit
chromium:
	@scripts/install.sh system chromedriver 'chromium chromium-driver chromium-headless-shell fonts-liberation' '--cask chromium chromedriver'
firefox: .tools/geckodriver-$(GECKODRIVER)
	@scripts/install.sh system firefox firefox-esr '--cask firefox'
webkit:
ifeq ($(shell uname -s),Linux)
	@scripts/install.sh system WebKitWebDriver webkit2gtk-driver webkitgtk
	@scripts/install.sh system Xvfb xvfb xorg-server
endif
nginx:
	@scripts/install.sh system nginx nginx-light nginx
caddy:
	@scripts/install.sh system caddy caddy caddy
promtool:
	@scripts/install.sh system promtool prometheus prometheus
