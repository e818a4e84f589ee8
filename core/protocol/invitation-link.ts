/** Builds and recognizes invitation links. The web UI uses this file, so it must not depend on Node's modules. */

const LINK = 'vscode://ctx-hub.ctx-hub/join?';
/** Captures an invitation's addresses, code, trust and checksum. */
export const INVITATION_PATTERN = /^([^/]+)\/([\w-]{22})\.(ca|[\w-]{43})\.([0-9a-f]{8})$/;
/** More than a hub with many addresses needs. */
export const MAX_INVITATION_LENGTH = 2_000;
/** Characters of addresses and codes, and none that a shell or a browser would act on. */
const HARMLESS = /^[\w.:,[\]/-]+$/;

/** Whether the text has the form of an invitation to a hub with one of these names. */
export function isInvitationTo(hostnames: readonly string[], text: string): boolean {
  const isSafe = text.length <= MAX_INVITATION_LENGTH && HARMLESS.test(text);
  const [, hosts = ''] = isSafe ? (INVITATION_PATTERN.exec(text) ?? []) : [];
  return hosts.split(',').some((address) => hostnames.includes(address.replace(/:\d+$/, '')));
}

/** Opens VS Code, which asks before it sends anything. */
export const buildInvitationLink = (line: string): string => `${LINK}${line}`;
