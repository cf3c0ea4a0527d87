/** Safe access to directories that another user could change, and reservations of disk space. */
@NullMarked
package io.davit.controller.state.files;

import org.jspecify.annotations.NullMarked;
