/** Single sign-on: the issuers of OpenID Connect, the actions of STS, and the console's sign-in. */
package dev.ringo.http.sso;
