/** Builds and recognizes invitation links. The web UI uses this file, so it must not depend on Node's modules. */

import { shellCommand } from '../../base/shell-quote';

const LINK_PREFIX = 'vscode://ctx-hub.ctx-hub/join?';
/** Captures an invitation's addresses, code, trust value and checksum. */
export const INVITATION_PATTERN = /^([^/]+)\/([\w-]{22})\.(ca|[\w-]{43})\.([0-9a-f]{8})$/;
/** The maximum length of an invitation. The limit is generous even for a hub with many addresses. */
export const MAX_INVITATION_LENGTH = 2_000;
/** Allows the characters used in addresses and codes, and nothing that a shell or browser would interpret. */
const SAFE_CHARACTERS = /^[\w.:,[\]/-]+$/;

/** Whether the text looks like an invitation to a hub with one of these hostnames. */
export function isInvitationTo(hostnames: readonly string[], text: string): boolean {
  const isSafe = text.length <= MAX_INVITATION_LENGTH && SAFE_CHARACTERS.test(text);
  const [, addressList = ''] = isSafe ? (INVITATION_PATTERN.exec(text) ?? []) : [];
  return addressList.split(',').some((address) => hostnames.includes(address.replace(/:\d+$/, '')));
}

/** Builds a link that opens VS Code, which then asks the user to confirm before joining the hub. */
export const buildInvitationLink = (invitation: string): string => `${LINK_PREFIX}${invitation}`;

/** Builds a message for a teammate. Editors other than VS Code don't receive its links. */
export const formatInvitationMessage = (invitation: string, expiry: string): string =>
  [
    `You're invited to our team's ctx Hub. This invitation works once, until ${expiry}.`,
    '',
    'In VS Code, install the ctx Hub extension, open our repository, and open this link:',
    buildInvitationLink(invitation),
    '',
    'In Cursor or VSCodium, or if the link does nothing, run "ctx Hub: Connect to a Hub" from the Command Palette, and paste this whole message.',
    '',
    'Or in a terminal, run this in your clone:',
    shellCommand`ctx join ${invitation}`,
    'ctx init --share',
    '',
  ].join('\n');

/** Finds the link in a message, even after an input box has removed the line breaks around it. */
const LINK_IN_MESSAGE = /ctx-hub\/join\?([\w.:,[\]-]+\/[\w-]{22}\.(?:ca|[\w-]{43})\.[0-9a-f]{8})/;

/**
 * Extracts an invitation or address from pasted text. The text may be a whole message, command or link, and may have
 * been wrapped across lines by an email client.
 */
export function extractJoinText(text: string): string {
  const linkedInvitation = LINK_IN_MESSAGE.exec(text.replaceAll(/\s+/g, ''))?.[1];
  if (linkedInvitation !== undefined) return linkedInvitation;
  const line = text.trim().replace(/^["'`$ ]*ctx\s+join\s/, '');
  return line.replaceAll(/[\s"'`]+/g, '').replace(/^vscode(?:-insiders)?:\/\/ctx-hub\.ctx-hub\/join\?/, '');
}
