/** Join tokens and the records of hosts: enrollment, approval, certificate renewal and removal. */
@NullMarked
package io.davit.controller.fleet.enroll;

import org.jspecify.annotations.NullMarked;
