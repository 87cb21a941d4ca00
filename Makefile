# Everything there is to do here, from a checkout, rustup and a C toolchain. `make help` lists it.

# Every version: Rust's stands in rust-toolchain.toml, every crate's in Cargo.lock, those of tools here.
TRUNK := 0.21.14
GECKODRIVER := 0.37.1
HELM := 4.2.0
TRAEFIK := 3.7.1
ACTIONLINT := 1.7.12
SHELLCHECK := 0.11.0
KUBERNETES := 1.34.3
ETCD := 3.4.16
JS_TOOLS := typescript@5.9.3 eslint@9.39.1 @eslint/js@9.39.1 globals@16.5.0
# The command line of wasm-bindgen must be of the same version as the crate.
WASM_BINDGEN := $(shell sed -n '/^name = "wasm-bindgen"$$/{n;s/version = "\(.*\)"/\1/p;}' Cargo.lock)

PORT ?= 8080
# Where the site and its source are published. Pages leave out the links for which these are empty.
export ADDRESS ?=
export REPOSITORY ?=

SHELL := bash
export PATH := $(CURDIR)/.tools/bin:$(PATH)
# What cargo builds is used below by its path.
unexport CARGO_TARGET_DIR
# Panic messages would otherwise name folders of this machine. Flags are split at spaces, so such a path stays.
REMAP := $(foreach name,HOME CARGO_HOME,$(if $(filter 1,$(words $($(name)))),--remap-path-prefix=$($(name))=$(name)))
export CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUSTFLAGS := $(REMAP)
# CI compiles everything once, so incremental compilation only costs time there.
ifdef CI
export CARGO_INCREMENTAL := 0
endif
.DELETE_ON_ERROR:
# `make -j` adds nothing: what can run side by side does so anyway, see `beside`.
ifeq (,$(filter beside-%,$(MAKECMDGOALS)))
.NOTPARALLEL:
endif
.PHONY: help serve page single package site-archive release trunk helm wasm-bindgen program quick-program site check test tests fmt lint lint-js lint-workflows doc test-native test-web test-e2e test-package test-cluster test-traefik screenshots pictures soak bench bench-web bench-cluster kubernetes toolchain chromium firefox nginx caddy promtool clean

# The engine alone, and the engine with the page, for the browser.
WASM := --locked --target wasm32-unknown-unknown --no-default-features
WEB := $(WASM) --features web
QUICK := RUSTC_WORKSPACE_WRAPPER='$(CURDIR)/.cargo/quick'
SITE := target/debug/ringside-site
HOST = $(shell rustc -vV | sed -n 's/^host: //p')
# Folders are listed too: their times change when a file goes.
PAGE := Cargo.toml Cargo.lock Trunk.toml rust-toolchain.toml .cargo/config.toml \
	$(shell find content docs examples index.html public src style -not -path 'docs/dev*' -not -path 'src/bin/cli*' 2>/dev/null)

help: ## This list
	@sed -n 's/^\([a-z0-9-]*\):.*## \(.*\)/\1|\2/p' $(MAKEFILE_LIST) | while IFS='|' read -r target text; do \
		printf '  make %-13s %s\n' "$$target" "$$text"; done

# Measured on 2 cores. Trunk is compiled where micromamba can't fetch it.
FIRST_TIME = about $(if $(shell command -v micromamba),10,15) minutes

# Without the optimising of the page that is published, which takes longer than all the rest.
serve: toolchain ## Build the page quickly, serve it on http://127.0.0.1:8080/ or PORT=..., and follow every change
	@test -e .tools/trunk-$(TRUNK) || echo 'The first time, this compiles the page and the tools for it: $(FIRST_TIME) on 2 cores. Later it takes seconds.'
	$(call beside,trunk quick-program wasm-bindgen quick-site)
	@cargo fetch --quiet --locked
	env -u NO_COLOR $(QUICK) trunk serve --offline --port $(PORT) --dist target/quick

page: dist/index.html.br $(SITE) ## Build the page to publish into dist/, optimised and compressed, and say what it weighs
	@$(SITE) sizes dist

# The compressed index is what packing writes last.
dist/index.html.br: $(PAGE) | toolchain
	@echo 'Building the page.'
	$(call beside,trunk program site wasm-bindgen)
	cargo fetch --quiet --locked
	env -u NO_COLOR RUST_BACKTRACE=0 trunk build --release --offline
	$(SITE) pack dist $(KEEP:%=--keep '%')

single: page ## One HTML file with a figure inside: ringside.html; FIGURE='scenario=second-ghost t=4m30s'
	$(SITE) single dist ringside.html $(FIGURE)
	@ls -l ringside.html

# A package for npm is an archive with one folder, whose name is `package`.
package: page ## Figures as an npm package: target/release/ringside-figure.tgz
	$(SITE) package dist target/release/package $(ADDRESS:%=--address '%')
	tar -czf target/release/ringside-figure.tgz -C target/release package

site-archive: page
	@mkdir -p target/release
	tar -czf target/release/ringside-site.tar.gz -C dist .

release: package site-archive ## The site as an archive, figures as an npm package, and one static binary with the site inside, in target/release/
	RINGSIDE_SITE='$(CURDIR)/target/release/ringside-site.tar.gz' RUSTFLAGS='-C target-feature=+crt-static $(REMAP)' \
		cargo build --locked --release --no-default-features --features bundled --bin ringside --target $(HOST)
	cp target/$(HOST)/release/ringside target/release/ringside
	@ls -l target/release/ringside target/release/ringside-site.tar.gz target/release/ringside-figure.tgz

trunk: .tools/trunk-$(TRUNK)
wasm-bindgen: .tools/wasm-bindgen-$(WASM_BINDGEN)

# Optimising the tools would take longer than running them.
INSTALL := CARGO_PROFILE_RELEASE_LTO=off CARGO_PROFILE_RELEASE_CODEGEN_UNITS=16 CARGO_PROFILE_RELEASE_OPT_LEVEL=0 \
	cargo install --root .tools --force --no-default-features

# $(call tool,NAME,VERSION) compiles a program, unless conda-forge has it ready-made and micromamba is there to fetch it:
# Trunk alone takes a core for ten minutes.
tool = @mkdir -p .tools/bin; if command -v micromamba >/dev/null && micromamba create --yes --quiet --prefix .tools/$(1) \
		--override-channels --channel conda-forge $(1)=$(2); then ln -sf ../$(1)/bin/$(1) .tools/bin/$(1); \
	else $(INSTALL) --locked $(1)@$(2); fi; touch $@

.tools/trunk-$(TRUNK): | toolchain
	$(call tool,trunk,$(TRUNK))

helm: ## Install Helm for the tests of `plan --chart`, which are skipped without it
	@test -e .tools/helm-$(HELM) || { mkdir -p .tools/bin && command -v micromamba >/dev/null && \
		micromamba create --yes --quiet --prefix .tools/helm --override-channels --channel conda-forge \
			kubernetes-helm=$(HELM) >/dev/null 2>&1 && ln -sf ../helm/bin/helm .tools/bin/helm && touch .tools/helm-$(HELM); } || \
		echo 'Helm $(HELM) could not be installed from conda-forge with micromamba; without a helm on the PATH, its tests are skipped.'

# One that is installed in the right version will do. Not `--locked`: its lock file asks for a webpki-roots that the registry does not have.
.tools/wasm-bindgen-$(WASM_BINDGEN): | toolchain
	@mkdir -p .tools; { wasm-bindgen --version && wasm-bindgen-test-runner --version; } 2>/dev/null | grep -cF ' $(WASM_BINDGEN)' | grep -qx 2 || \
		$(INSTALL) wasm-bindgen-cli@$(WASM_BINDGEN) --bin wasm-bindgen --bin wasm-bindgen-test-runner
	@touch $@

# As Trunk would compile them, but without waiting for Trunk.
PROGRAMS := $(foreach name,web simulator whatif figure explainer,--bin ringside-$(name))
program: toolchain
	cargo build $(WEB) --profile wasm-release $(PROGRAMS)
quick-program: toolchain
	$(QUICK) cargo build $(WEB) --profile wasm-release $(PROGRAMS)

site: $(SITE)

# Without the command line, whose Kubernetes client and TLS take minutes to compile.
.PHONY: quick-site
quick-site: toolchain
	cargo build --locked --quiet --no-default-features --features site --bin ringside-site

# With the features of the tests, so that the library is compiled once for both. build.rs asks for less.
SITE_BUILD ?= --bin ringside
$(SITE): $(PAGE) | toolchain
	cargo build --locked --quiet --bin ringside-site $(SITE_BUILD)
	@touch $@

check: toolchain nginx caddy promtool ## Format, lints and native tests: run it before a commit
	$(call beside,fmt tests test-native lint)

test: toolchain chromium firefox nginx caddy promtool ## All lints and tests, except those that need Node or Kubernetes
	$(call beside,fmt site page tests test-native test-e2e test-web lint doc)

# Runs targets side by side, since each has stretches that keep only one core busy. Each writes a log.
# At the end stands what failed, or how many tests passed.
beside = @mkdir -p target/logs; rm -f $(1:%=target/logs/%.*); \
	$(MAKE) --no-print-directory --keep-going --jobs=3 $(1:%=beside-%) || { \
		for log in $(1:%=target/logs/%.failed); do test ! -e $$log || { printf '\n== %s\n' $$log; cat $$log; }; done; exit 1; }; \
	cat $(1:%=target/logs/%.log) | awk '/^Second try:/; /^test result:/ { print; passed += $$4 } END { if (passed) print "All green: " passed " tests passed." }'

beside-%:
	@log=target/logs/$*; echo "$*: started, see $$log.log"; \
	if MAKEFLAGS= $(NICE) $(MAKE) --no-print-directory $* >$$log.log 2>&1 </dev/null; then echo "$*: done after $$SECONDS s"; \
	else mv $$log.log $$log.failed; echo "$*: FAILED after $$SECONDS s"; exit 1; fi

# The page is what the tests in the browser wait for, so it comes first. Those tests wait for what they should see, but not
# forever: compilers give way to them.
NICE := nice -n 5
beside-page beside-test-web beside-test-e2e: NICE :=
beside-tests beside-test-native beside-lint beside-doc: NICE := nice
# One cargo at a time compiles for this machine. What the page needs of it is first, what nobody waits for last.
beside-tests: beside-site
beside-test-native beside-lint: beside-tests
beside-test-e2e: beside-page beside-tests
ifneq (,$(filter beside-page,$(MAKECMDGOALS)))
beside-test-web beside-doc: beside-page
endif

fmt: toolchain ## Is the source formatted?
	cargo fmt --check

lint: toolchain ## Clippy, for this machine and for the browser
	cargo clippy --locked --features bench --all-targets -- --deny warnings
	# Those that are no default targets; beside --all-targets they would be passed over.
	cargo clippy --locked --features bench --test e2e --test cluster --bench arrival --bench cluster --bench frames --bench simulator -- --deny warnings
	# With the profile of the page, whose macros are compiled already.
	cargo clippy $(WEB) --profile wasm-release --lib --bins --test web --bench web -- --deny warnings

# These scripts have no JSDoc types. Every other one is checked, so a new one is as well.
UNTYPED_JS := answer blocks embed ringside start theme upgrade whatif worker workers
TYPED_JS := $(filter-out $(UNTYPED_JS:%=public/%.js),$(wildcard public/*.js))

lint-js: ## TypeScript's checks and ESLint for the site's scripts; needs Node
	@npm install --silent --no-audit --no-fund --prefix .tools/js $(JS_TOOLS)
	@# ESLint looks for what its configuration imports beside that file.
	@cp .ci/eslint.config.mjs .tools/js/
	.tools/js/node_modules/.bin/tsc --allowJs --checkJs --noEmit --strict --target esnext --module esnext --moduleResolution bundler $(TYPED_JS)
	.tools/js/node_modules/.bin/eslint --config .tools/js/eslint.config.mjs $(TYPED_JS)

# $(call conda,PACKAGE,VERSION) installs the program of that name from conda-forge.
conda = @test -e .tools/$(1)-$(2) || { micromamba create --yes --quiet --prefix '$(CURDIR)/.tools/$(1)' --override-channels --channel conda-forge $(1)=$(2) && \
	mkdir -p .tools/bin && ln -sf ../$(1)/bin/$(1) .tools/bin/ && touch .tools/$(1)-$(2); }

lint-workflows: ## actionlint and ShellCheck for .github/; needs micromamba
	$(call conda,actionlint,$(ACTIONLINT))
	$(call conda,shellcheck,$(SHELLCHECK))
	.tools/bin/actionlint .github/workflows/*.yml
	.tools/bin/shellcheck .github/*/*.sh

doc: toolchain ## Does the documentation build, every link of it?
	RUSTDOCFLAGS='--deny warnings --allow rustdoc::private_intra_doc_links' cargo doc --no-deps --document-private-items $(WEB) --profile wasm-release --lib

# All tests for this machine, compiled; those in browsers too.
tests: toolchain
	cargo test --locked --no-run
	cargo test --locked --test e2e --no-run

test-native: toolchain nginx caddy promtool ## Tests of the library, its command line, and of servers before Loki
	cargo test --locked --quiet

# With the features and the profile of the page, whose library is compiled already.
test-web: wasm-bindgen chromium ## Tests of the library in headless Chromium
	cargo test $(WEB) --profile wasm-release --test web

# Beside compilers, a browser can stall for longer than a page shows something. So up to 3 tests get a second try, one at a
# time, and the summary names them.
test-e2e: page chromium firefox nginx ## Tests of the built page in headless Chromium and Firefox
	@set -o pipefail; mkdir -p target/logs; cargo test --locked --quiet --test e2e | tee target/logs/e2e.first || { \
		failed=($$(sed -n 's/^---- \(.*\) stdout ----$$/\1/p' target/logs/e2e.first)); \
		test $${#failed[@]} -ge 1 -a $${#failed[@]} -le 3 || exit 1; \
		echo "Second try: $${failed[*]}"; cargo test --locked --quiet --test e2e -- --test-threads 1 --exact "$${failed[@]}"; }

test-package: package chromium ## Figures installed with npm, in pages built by Vite, webpack, esbuild and MkDocs; needs Node
	@if command -v npm >/dev/null; then node tests/package/run.mjs target/release/ringside-figure.tgz; \
	else echo 'Node is missing, so the npm package was not tested: https://nodejs.org'; fi

# Compiling may need the network, so only the tests run without it.
OWN_NETWORK := --config 'target."cfg(unix)".runner="unshare --map-root-user --net"'

test-cluster: toolchain kubernetes ## Tests of `check -n` and `serve -n` against a real Kubernetes API server; needs Linux
	cargo test --locked $(OWN_NETWORK) --test cluster -- $(ARGS)

test-traefik: toolchain ## The example for Traefik, with the real one; needs micromamba
	$(call conda,traefik,$(TRAEFIK))
	cargo test --locked --quiet --test reach traefik -- --include-ignored

screenshots: page chromium ## Pictures of every route on every screen, in target/screenshots/
	cargo test --locked --quiet --test e2e screens -- --include-ignored

pictures: page chromium ## The README's animation and the image for links to the site: docs/demo.gif, public/preview.png
	$(call installed,convert,imagemagick,imagemagick)
	rm -rf target/demo
	cargo test --locked --quiet --test e2e those_who_have_not_opened_it -- --ignored
	convert -delay 30 target/demo/*.png +dither -colors 128 -layers optimize docs/demo.gif

soak: page chromium ## A large ring watched, and a cluster simulated, for five minutes each: does the page grow? RINGSIDE_MINUTES=30 simulates for longer
	cargo test --locked --test e2e five_minutes -- --ignored --nocapture

bench: toolchain ## Benchmarks of the engine
	cargo bench --locked --features bench --bench engine --bench simulation --bench doctor --bench whatif

bench-web: page chromium ## Look-ups, clusters and the frames of the page in headless Chromium
	cargo bench $(WASM) --bench web
	cargo bench $(WASM) --bench web_clusters
	cargo bench $(WASM) --bench web_doctor
	cargo bench --locked --bench arrival --bench frames --bench simulator

bench-cluster: toolchain kubernetes ## Time and memory of `check -n` with 3 and 100 pods, and with hung ones
	$(call installed,/usr/bin/time,time,gnu-time)
	cargo bench --locked $(OWN_NETWORK) --bench cluster

# rustup installs what rust-toolchain.toml names, unless it was told to wait until asked.
toolchain:
	@command -v rustup >/dev/null || { echo 'rustup is missing: https://rustup.rs' >&2; exit 1; }
	@rustc --version >/dev/null 2>&1 || rustup toolchain install --no-self-update
	@rustup target list --installed | grep -q '^wasm32-unknown-unknown$$' || rustup target add wasm32-unknown-unknown
	@cargo clippy --version >/dev/null 2>&1 && cargo fmt --version >/dev/null 2>&1 || rustup component add clippy rustfmt

# $(call installed,COMMAND,DEBIAN'S PACKAGES,HOMEBREW'S) installs what is missing only as root on Debian.
installed = @PATH="$$PATH:/usr/sbin"; command -v $(1) >/dev/null || { \
		test "$$(id -u)" = 0 && test -f /etc/debian_version && apt-get update -qq && \
		DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends $(2); \
	} || { echo '$(1) is missing. Debian: apt-get install $(2); macOS: brew install $(3)' >&2; exit 1; }

chromium:
	$(call installed,chromedriver,chromium chromium-driver fonts-liberation,--cask chromium chromedriver)

firefox: .tools/geckodriver-$(GECKODRIVER)
	$(call installed,firefox,firefox-esr,--cask firefox)

.tools/geckodriver-$(GECKODRIVER): | toolchain
	$(call tool,geckodriver,$(GECKODRIVER))

KUBERNETES_PACKAGES := kubernetes-server=$(KUBERNETES) kubernetes-client=$(KUBERNETES) etcd=$(ETCD)

kubernetes: .tools/kubernetes-$(KUBERNETES)-etcd-$(ETCD)
	@unshare --map-root-user --net true || { echo 'This needs Linux, and the right to create user and network namespaces.' >&2; exit 1; }
	$(call installed,ip,iproute2,iproute2mac)
	$(call installed,openssl,openssl,openssl)

.tools/kubernetes-$(KUBERNETES)-etcd-$(ETCD):
	@command -v micromamba >/dev/null || { echo 'micromamba is missing, which installs kube-apiserver, kubectl and etcd: https://mamba.readthedocs.io' >&2; exit 1; }
	micromamba create --yes --quiet --prefix '$(CURDIR)/.tools/kubernetes' --override-channels --channel conda-forge $(KUBERNETES_PACKAGES)
	@mkdir -p .tools/bin; ln -sf ../kubernetes/bin/{kube-apiserver,kubectl,etcd} .tools/bin/; touch $@

# The tests start them themselves, on free ports and without rights.
nginx:
	$(call installed,nginx,nginx-light,nginx)

caddy:
	$(call installed,caddy,caddy,caddy)

promtool:
	$(call installed,promtool,prometheus,prometheus)

clean: ## Forget what was built, but not the tools
	cargo clean
	rm -rf dist
