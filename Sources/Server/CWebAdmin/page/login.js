// Logging in and out: with a password, or by an authorization code with PKCE (RFC 7636). Either stays in this tab.
import { button, make, put } from "./dom.js";
import { ask, cypher, signOn } from "./server.js";
import { watchStatus } from "./status.js";

const keys = { authorization: "martlet.authorization", name: "martlet.user", attempt: "martlet.login" };
// A frozen server keeps its connections open.
const patience = 15000;

/** Returns once the page may ask the server. Until then, `main` shows the ways to log in. */
export async function logIn(main) {
  const offer = await ask("login").catch(() => null);
  if (!offer?.required) return;
  try {
    await finishAttempt();
    signOn.authorization = sessionStorage.getItem(keys.authorization);
    // A proxy may add credentials of its own.
    await requireLogin();
  } catch (problem) {
    // A refusal says why: a token may be for another audience, or have expired.
    const isWorthTelling = signOn.authorization || problem.status !== 401;
    forget();
    await choose(main, offer, isWorthTelling && problem.message);
  }
  if (signOn.authorization) {
    // Elsewhere this status may come from a rule that closes the path.
    watchStatus((_, problem) => problem?.status === 401 && location.reload());
  }
  showUser();
}

/** Throws for a client that the server does not know. Other trouble is for the views to tell. */
async function requireLogin(isStrict) {
  try {
    await ask("hastatus", { signal: AbortSignal.timeout(patience) });
  } catch (problem) {
    if (problem.status === 401 || (isStrict && problem.status !== 403)) throw problem;
  }
}

async function showUser() {
  const name = make("span", { id: "user", class: "user soft" }, sessionStorage.getItem(keys.name));
  const logOut = () => {
    forget();
    location.reload();
  };
  const header = document.querySelector("header");
  header.append(name);
  if (signOn.authorization) header.append(button("Log out", logOut, { class: "quiet" }));
  const [user, roles] = (await cypher("SHOW CURRENT USER YIELD user, roles").catch(() => null))?.rows[0] ?? [];
  if (user) Object.assign(name, { textContent: user, title: `Roles: ${roles.join(", ") || "none"}` });
}

function forget() {
  signOn.authorization = null;
  for (const key of [keys.authorization, keys.name]) sessionStorage.removeItem(key);
}

function keepPassword(name, password) {
  signOn.authorization = `Basic ${btoa(String.fromCharCode(...new TextEncoder().encode(`${name}:${password}`)))}`;
  sessionStorage.setItem(keys.authorization, signOn.authorization);
  sessionStorage.setItem(keys.name, name);
}

/** Runs `change`, which gives the user another password, and goes on with that. */
export async function withNewPassword(password, change) {
  const name = sessionStorage.getItem(keys.name);
  const changed = change();
  // The old one ends before the answer is here. Other requests must not count as guesses meanwhile.
  signOn.pause = changed.then(
    () => name && keepPassword(name, password),
    () => {},
  );
  await signOn.pause;
  signOn.pause = null;
  await changed;
}

/** Returns once a password is right. A provider's login leaves the page. */
function choose(main, { providers, password }, message) {
  const note = make("p", { role: "alert", class: "note bad", hidden: !message }, message);
  const complain = problem => Object.assign(note, { hidden: false, textContent: problem.message });
  const views = document.getElementById("views");
  views.style.visibility = "hidden";
  return new Promise(resolve => {
    const enter = () => {
      views.style.visibility = "";
      resolve();
    };
    const buttons = providers.map(provider =>
      button(`Log in with ${provider.display_name}`, () => begin(provider).catch(complain)),
    );
    const ways = [password && passwordForm(enter, complain), buttons];
    put(main, make("div", { class: "page login" }, make("h1", {}, "Log in"), note, ways));
    main.querySelector("input")?.focus();
  });
}

function passwordForm(enter, complain) {
  const name = make("input", { name: "username", autocomplete: "username", autocapitalize: "none", required: true });
  const password = make("input", {
    name: "password",
    type: "password",
    autocomplete: "current-password",
    required: true,
  });
  const onsubmit = async event => {
    event.preventDefault();
    keepPassword(name.value, password.value);
    try {
      await requireLogin(true);
      enter();
    } catch (problem) {
      forget();
      complain(problem.status === 401 ? new Error("The name or the password is wrong.") : problem);
      password.select();
    }
  };
  const fields = [
    make("label", { class: "field" }, "User", name),
    make("label", { class: "field" }, "Password", password),
  ];
  return make("form", { class: "card stack", onsubmit }, fields, make("button", { class: "main" }, "Log in"));
}

const urlSafe = bytes =>
  btoa(String.fromCharCode(...new Uint8Array(bytes)))
    .replaceAll("+", "-")
    .replaceAll("/", "_")
    .replaceAll("=", "");
const unguessable = () => urlSafe(crypto.getRandomValues(new Uint8Array(32)));

/** Each provider has its own, so that one cannot get the code of another (RFC 9700, 4.4.2). */
const redirectOf = name => `${location.origin}${location.pathname}?${new URLSearchParams({ provider: name })}`;

async function begin({ name, authorization_endpoint: endpoint, client_id: client, parameters }) {
  if (!isSecureContext) throw new Error("Single sign-on needs HTTPS: open this page at its address with https://.");
  if (!/^https?:/.test(endpoint ?? "")) throw new Error("The server has not reached this provider. Its log says why.");
  const attempt = { name, state: unguessable(), verifier: unguessable(), address: location.href };
  const challenge = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(attempt.verifier));
  const fields = {
    scope: "openid",
    ...parameters,
    response_type: "code",
    client_id: client,
    redirect_uri: redirectOf(name),
    state: attempt.state,
    code_challenge: urlSafe(challenge),
    code_challenge_method: "S256",
  };
  const address = new URL(endpoint);
  for (const [key, value] of Object.entries(fields)) address.searchParams.set(key, value);
  sessionStorage.setItem(keys.attempt, JSON.stringify(attempt));
  location.assign(address);
}

/** Gets the token, if a provider has just sent the browser back, and goes on to the address at which the login began. */
async function finishAttempt() {
  const answer = new URLSearchParams(location.search);
  if (!answer.has("provider")) return;
  const attempt = JSON.parse(sessionStorage.getItem(keys.attempt));
  sessionStorage.removeItem(keys.attempt);
  history.replaceState(null, "", location.pathname);
  if (attempt?.state !== answer.get("state") || attempt?.name !== answer.get("provider")) {
    throw new Error("This login was not begun in this tab. Log in again.");
  }
  if (answer.has("error"))
    throw new Error(`The provider refuses: ${answer.get("error_description") ?? answer.get("error")}`);
  const body = { code: answer.get("code"), code_verifier: attempt.verifier, redirect_uri: redirectOf(attempt.name) };
  const { token } = await ask(`login/${encodeURIComponent(attempt.name)}`, { method: "POST", body });
  forget();
  sessionStorage.setItem(keys.authorization, `Bearer ${token}`);
  history.replaceState(null, "", attempt.address);
  // The page takes its database from the address when it is loaded.
  location.reload();
  await new Promise(() => {});
}
