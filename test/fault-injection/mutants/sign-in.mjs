// Mutants that each remove one check from signing in with an ID token. See mutants.mjs for the format.

const TESTS = ['test/unit/hub/sign-in'];

/** Each row has the mutant's name, the function, the text to find and its replacement. */
const EDITS = [
  [
    'accepts any signature',
    'verifyIdToken',
    "const { jwtVerify } = await import('jose');",
    "const { decodeJwt } = await import('jose'); const jwtVerify = async (token) => ({ payload: decodeJwt(token), protectedHeader: {} });",
  ],
  ["accepts another tenant's token", 'verifyIdToken', '    issuer,\n', ''],
  ['accepts a token without an expiry', 'verifyIdToken', "requiredClaims: ['exp'],", ''],
  ['accepts an old token', 'verifyIdToken', 'maxTokenAge: MAX_TOKEN_AGE_MS / 1_000,', ''],
  ['accepts an expired token', 'verifyIdToken', 'clockTolerance: CLOCK_TOLERANCE_S', 'clockTolerance: 150'],
  ['accepts an access token', 'verifyIdToken', 'OTHER_TOKEN_TYPE.test(typ)', 'false'],
  ['accepts a logout token', 'verifyIdToken', "'events' in payload", 'false'],
  ['accepts a token without a subject', 'verifyIdToken', "typeof payload.sub !== 'string'", 'false'],
  [
    "accepts another hub's key",
    'isOwnAddress',
    'claimedAddress?.trust !== ownAddress.trust',
    'claimedAddress === undefined',
  ],
  [
    "accepts another hub's host name",
    'isOwnAddress',
    'claimedAddress.addresses.every',
    'claimedAddress.addresses.some',
  ],
  [
    'fetches keys from any issuer',
    'signInJob',
    'listLinks(context, unverifiedClaims.iss)[0]?.link.issuer',
    'unverifiedClaims.iss',
  ],
  ['accepts any audience for a job', 'signInJob', 'checkAudience(context, claims);', ''],
  ['accepts a second audience for a job', 'checkAudience', 'otherAudiences.length === 0', 'true'],
  ['accepts a job token without an ID', 'signInJob', "typeof claims.jti !== 'string'", 'false'],
  [
    'matches a repository by name',
    'signInJob',
    'link.repository_id === readJobClaims(link.host, claims).repositoryId',
    'link.repository === readJobClaims(link.host, claims).repository',
  ],
  ['accepts any folder', 'signInJob', 'link.folder === folder', 'true'],
  ['accepts any owner', 'authorizeJob', 'job.ownerId !== link.owner_id', 'false'],
  ['accepts any event', 'authorizeJob', "job.trigger === 'other'", 'false'],
  ['lets a tag on GitLab read', 'authorizeJob', "job.ref.startsWith('refs/heads/')", 'true'],
  ['lets any branch on GitHub read', 'authorizeJob', "link.host === 'gitlab'", 'true'],
  ['lets a public repository read', 'authorizeJob', 'job.isPublic', 'false'],
  ['lets a pull request share', 'checkBranch', "job.trigger !== 'branch'", 'false'],
  ['accepts any branch', 'checkBranch', 'job.ref !== `refs/heads/${link.branch}`', 'false'],
  ['accepts an unprotected branch', 'checkBranch', '!job.isProtected', 'false'],
  ['accepts any workflow', 'checkWorkflow', 'if (isLinked)', 'if (true)'],
  ["shares from another branch's workflow", 'checkWorkflow', "purpose === 'share'", 'false'],
  ['accepts Dependabot', 'readGitHubClaims', "claims['actor'] === 'dependabot[bot]'", 'false'],
  ["accepts another GitLab project's job", 'readGitLabClaims', 'isFork ?', 'false ?'],
  ['accepts a replayed job token', 'withJob', 'earlierJob !== undefined', 'false'],
  ['accepts a job token from before a restore', 'withJob', "issued_at < (linkRecord.jobs_after ?? '')", 'false'],
  [
    'accepts a job of a disabled link',
    'withJob',
    'linkRecord?.token_digest !== LINK_DIGEST',
    'linkRecord === undefined',
  ],
  ["lets a job take another token's ID", 'withJob', 'id === job.id))', 'false))'],
  ['keeps the repository token of a linked project', 'withLinked', 'isReplaced(record) ?', 'false ?'],
  ['creates a token for a linked project', 'validateNotLinked', '!isRepositoryClient(record)', 'true'],
  ['keeps a job after its link has ended', 'ClientDirectory.setTable', 'isActiveLink(record) &&', ''],
  ['lets a job that reads share', 'Authenticator.findJobIdentity', "job.purpose === 'share'", 'true'],
  ['never expires a token', 'unlessExpired', 'hasExpired(identity?.expiresAt)', 'false'],
  ['never expires a project token', 'Authenticator.findIdentity', 'this.clients.getExpiry(record)', 'undefined'],
  ["accepts another client's token", 'checkClientId', 'audience === clientId', 'true'],
  ['accepts another authorized party', 'checkClientId', '(azp ?? clientId) === clientId', 'true'],
  ['admits everyone', 'admitAccount', 'checkRequiredClaim(claims, alternatives)', 'void alternatives'],
  ['accepts an unverified email address', 'isVerified', "claims['email_verified'] === true", 'true'],
  ['needs every one of the alternatives', 'checkRequiredClaim', 'alternatives.some(', 'alternatives.every('],
  ["accepts another hub's sign-in", 'checkNonce', '!isOwnAddress(parsePublicAddress(address), ownAddress)', 'false'],
  ['accepts any nonce', 'checkNonce', "claims['nonce'] !== nonce", 'false'],
  ['accepts an old sign-in', 'isRecentChallenge', '<= SIGN_IN_WINDOW_MS', '<= Infinity'],
  ['accepts a postdated sign-in', 'isRecentChallenge', 'isAuthentic &&', ''],
  ['accepts a second audience for a person', 'checkClientId', 'otherAudiences.length === 0', 'true'],
  ['gives a link a web UI session', 'Authenticator.findIdentity', 'record.link !== undefined', 'false'],
  ['counts the maximum age from the request', 'computeExpiry', 'claims.iat * 1_000', 'Date.now()'],
  ['accepts a used nonce', 'withEnrolled', 'value === nonce', 'false'],
  ['lets a removed user back in', 'validateCanSignIn', 'person.removed_at !== undefined', 'false'],
  [
    'lets an unconfirmed user in after a restore',
    'validateCanSignIn',
    'person.identity?.is_unconfirmed !== true',
    'true',
  ],
  ['renews with any account', 'withRenewed', '!hasAccount(person, account)', 'false'],
  ["leaves a linked user's machines without an expiry", 'withIdentity', 'capExpiry(machine.expires_at)', "'2999'"],
  ['fetches keys for every unknown key', 'IssuerKeys.refresh', '>= COOLDOWN_MS', '>= 0'],
  ['uses old keys forever', 'IssuerKeys.load', '< MAX_KEY_AGE_MS', '< Infinity'],
];

const BROWSER_EDITS = [
  ["gives a browser its user's role", 'Authenticator.findIdentity', 'machine.is_browser === true', 'false'],
  ['accepts a link despite --sso-required', 'WebSignInRoutes.redeemLink', 'context.sso?.isRequired === true', 'false'],
  ['redirects to another site', 'parsePage', '!SHELL_PATH.test(url.pathname)', 'false'],
  ['accepts an old attempt', 'BrowserSso.checkAttempt', '> SIGN_IN_WINDOW_MS', '> Infinity'],
];

const SIGN_OUT_EDITS = [
  [
    'accepts a session that was signed out',
    'Authenticator.findOwnerEvenIfExpired',
    'webSessionStartMs !== undefined',
    'false',
  ],
  ['removes the machine of ctx on a sign-out', 'withSignedOut', 'is_browser === true &&', ''],
  ['forgets sign-outs in a restore', 'collectEndedSessions', '[...stored, ...logged]', 'stored'],
];

const PROTECTION_EDITS = [
  ['a start drops a protection', 'keepProtections', 'applyOptions(command, kept);', ''],
  ["keeps one provider's options for another", 'isReplaced', 'hasNewIssuer &&', 'false &&'],
  ['a restore forgets the protections', 'applyRestore', 'plan.protections !== undefined', 'false'],
];

const toMutants = (rows, tests) => rows.map(([name, ...edit]) => ({ name: `sign-in: ${name}`, tests, edits: [edit] }));

export const signInMutants = [
  ...toMutants(EDITS, TESTS),
  ...toMutants(BROWSER_EDITS, ['test/security/browser-sign-in.test.ts']),
  ...toMutants(PROTECTION_EDITS, ['test/integration/hub/background-start.test.ts']),
  ...toMutants(
    [['takes a tunnel for the hub machine', 'Session.register', "?.credential === 'control'", " !== ''"]],
    ['test/integration/cli/connection/sign-in-settings.test.ts'],
  ),
  ...toMutants(
    [["keeps a removed user's tokens", 'PeopleAdmin.remove', 'request.keep_tokens !== true', 'false']],
    ['test/security/user-management-single-node.test.ts'],
  ),
  ...toMutants(SIGN_OUT_EDITS, ['test/security/sign-out.test.ts']),
];
